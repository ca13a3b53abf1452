"""The pages of scripts/generate/reference-pages. A page is a list of Markdown blocks."""
