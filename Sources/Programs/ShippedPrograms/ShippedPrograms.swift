// This module is empty: `make build` uses its dependencies to compile keelson and keelsonctl in one pass.
