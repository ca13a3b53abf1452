image: storefront:1
denyAll: false
