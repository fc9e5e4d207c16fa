# See docs/guides/pull-requests.md. Inputs reach the scripts through the environment only, so none can become shell code.
name: Faultline review
description: Reviews the designs that a pull request changes, and reports what breaks in a comment and beside the lines.

inputs:
  base:
    description: The revision to compare with. The default is the branch that the pull request targets.
    default: ""
  paths:
    description: The files and folders to review, one per line. The default is everything that has changed.
    default: ""
  page:
    description: The address of the page, for links. The default is the one in the base's faultline.toml, or else that of `faultline open`.
    default: ""
  comment:
    description: Whether to create or update a comment on the pull request, true or false.
    default: "true"
  label:
    description: Tells this comment from others of the same workflow and job. The default is the values of the job's matrix.
    default: ""
  token:
    description: The token for the comment, which needs write access to pull requests.
    default: ${{ github.token }}
  version:
    description: The release of Faultline, such as 0.3.0. The default is the version of this Action's commit.
    default: ""
  source:
    description: An https address or a local folder with the release's archives and their checksum files.
    default: ""
  source-token:
    description: A token that can read the private GitHub repository with the release. The default is the input token.
    default: ""
  sha256:
    description: The archive's SHA-256 checksum. The default is the one in the checksum file beside it.
    default: ""

outputs:
  status:
    description: The exit status of the review. 1 means that the change breaks a promise or adds a broken one, and 2 an error.
    value: ${{ steps.review.outputs.status || steps.install.outputs.status }}
  report:
    description: The path of the Markdown report.
    value: ${{ steps.review.outputs.report || steps.install.outputs.report }}

runs:
  using: composite
  steps:
    - name: Install Faultline
      id: install
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
        SOURCE: ${{ inputs.source }}
        SHA256: ${{ inputs.sha256 }}
        ACTION_REPOSITORY: ${{ github.action_repository }}
        GH_TOKEN: ${{ inputs.source-token || inputs.token }}
      run: bash "$GITHUB_ACTION_PATH/install.sh"
    - name: Review the change
      id: review
      shell: bash
      env:
        PROGRAM: ${{ steps.install.outputs.program }}
        BASE: ${{ inputs.base }}
        PATHS: ${{ inputs.paths }}
        PAGE: ${{ inputs.page }}
        COMMIT: ${{ github.event.pull_request.head.sha }}
      run: bash "$GITHUB_ACTION_PATH/review.sh"
    - name: Comment on the pull request
      if: ${{ !cancelled() }}
      shell: bash
      env:
        COMMENT: ${{ inputs.comment }}
        REPORT: ${{ steps.review.outputs.report || steps.install.outputs.report }}
        HAS_DESIGNS: ${{ steps.review.outputs.has-designs }}
        LABEL: ${{ inputs.label }}
        MATRIX: ${{ toJSON(matrix) }}
        COMMIT: ${{ github.event.pull_request.head.sha }}
        PULL_REQUEST: ${{ github.event.pull_request.number }}
        GH_TOKEN: ${{ inputs.token }}
      run: bash "$GITHUB_ACTION_PATH/comment.sh"
    - name: Fail if the review did
      shell: bash
      env:
        STATUS: ${{ steps.review.outputs.status }}
      run: exit "$STATUS"
