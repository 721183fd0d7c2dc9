# Built by build.sh. manual.py adds the pages, and takes the navigation from docs/README.md.
site_name: Stowage
docs_dir: static
hooks: [manual.py]
strict: true
validation:
  omitted_files: ignore  # Source files are reached by links. manual.py checks the pages of docs/.
use_directory_urls: false
extra_css: [assets/manual.css]
theme:
  name: material
  font: false  # The default fonts come from Google.
  features:
    - content.code.copy
    - navigation.prune
    - navigation.sections
    - navigation.tabs
plugins:
  - search:
      # Also finds the parts of a name such as metrics.prometheusRule.runbooks.
      separator: '[\s\-,.:=/()\[\]{}"]+'
