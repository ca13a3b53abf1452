"""The pages of scripts/generate-reference. A page is a list of Markdown blocks."""
