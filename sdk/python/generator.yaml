literal_enums: true
post_hooks:
  - ruff check --isolated --no-respect-gitignore --fix-only --select F,I .
  - ruff format --isolated --no-respect-gitignore .
