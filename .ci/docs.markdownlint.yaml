# markdownlint's default rules, with these changes.
line-length: {line_length: 170, tables: false, code_blocks: false}
no-duplicate-heading: {siblings_only: true} # each release of the changelog has the same headings
code-block-style: false # commands are indented; blocks that tests run are fenced
commands-show-output: false # tests run the commands of console blocks, with or without output
