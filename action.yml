name: Check Kubernetes manifests with Keelson
description: Validates manifests, finds risky roles and bindings, and shows the results in code scanning.

inputs:
  release-url:
    description: The address of the folder with a Keelson release's tarballs and SHA256SUMS.
    required: true
  sha256:
    description: The checksum that the tarball must have.
    default: ""
  path:
    description: The folder with the manifests.
    default: .
  validate-args:
    description: Further flags for `keelsonctl kube validate`, with quotes as in a shell.
    default: ""
  check-access-args:
    description: Further flags for `keelsonctl kube check-access`, with quotes as in a shell.
    default: ""
  accepted:
    description: The findings that do not fail the job, if this file exists. `keelsonctl kube check-access --write-accepted` writes it.
    default: .github/keelson-accepted.yaml
  upload:
    description: 'Whether to upload the results to code scanning, which needs the permission `security-events: write`.'
    default: "true"

runs:
  using: composite
  # Inputs reach the scripts as variables, so that no text of theirs becomes shell code.
  steps:
    - name: Install Keelson
      shell: bash
      env:
        URL: ${{ inputs.release-url }}
        SHA256: ${{ inputs.sha256 }}
      run: sh "$GITHUB_ACTION_PATH/deploy/install.sh" "$URL" --prefix "$RUNNER_TEMP/keelson" ${SHA256:+--sha256 "$SHA256"}

    - name: Check the manifests
      id: check
      shell: bash
      env:
        MANIFESTS: ${{ inputs.path }}
        VALIDATE_ARGS: ${{ inputs.validate-args }}
        ACCEPTED: ${{ inputs.accepted }}
        CHECK_ACCESS_ARGS: ${{ inputs.check-access-args }}
      run: PATH="$RUNNER_TEMP/keelson/bin:$PATH" bash "$GITHUB_ACTION_PATH/deploy/check-manifests"

    - name: Upload the results of validate
      if: ${{ !cancelled() && inputs.upload == 'true' && steps.check.outputs.validate != '' }}
      uses: github/codeql-action/upload-sarif@v4
      with:
        sarif_file: ${{ steps.check.outputs.validate }}
        category: keelson-validate:${{ inputs.path }}

    - name: Upload the results of check-access
      if: ${{ !cancelled() && inputs.upload == 'true' && steps.check.outputs.check-access != '' }}
      uses: github/codeql-action/upload-sarif@v4
      with:
        sarif_file: ${{ steps.check.outputs.check-access }}
        category: keelson-check-access:${{ inputs.path }}
