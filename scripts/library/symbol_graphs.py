"""Extracts the symbol graphs of the Swift libraries from a build, without compiling anything."""
import json
import subprocess
import sys
from pathlib import Path

# The modules whose declarations the libraries export as their own.
EXPORTED = "KeelsonPrimitives,KeelsonDocuments,KeelsonAPITypes"


def extract(module: str, build: Path, output: Path, *flags: str) -> None:
    if not (build / f"Modules/{module}.swiftmodule").exists():
        sys.exit(f"{build} has no module {module}: run `make test-build`")
    commands = json.loads((build / "description.json").read_text())["swiftCommands"].values()
    arguments = next(command["otherArguments"] for command in commands if command["moduleName"] == module)

    # The module loads only with the C module maps and the target that it was compiled with.
    pairs = zip(arguments, arguments[1:], strict=False)
    needed = [word for pair in pairs if pair[0] in ("-Xcc", "-target", "-module-cache-path") for word in pair]
    output.mkdir(parents=True, exist_ok=True)
    subprocess.run(
        ["swift", "symbolgraph-extract", "-module-name", module, "-I", build / "Modules", "-output-dir", output,
         f"-experimental-allowed-reexported-modules={EXPORTED}", *needed, *flags],
        check=True)
