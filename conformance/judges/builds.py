"""Finds the command of another build of Berth, for the checks that compare two builds."""
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def command_of(build=None):
    """Takes a commit or the path of a command, and by default the release. A commit's own ./berth builds itself at its first use."""
    if build and Path(build).is_file():
        return Path(build).resolve()
    script = 'source scripts/released.sh && release_folder "${1:-$release_commit}"'
    found = subprocess.run(['bash', '-c', script, 'bash', build or ''], cwd=ROOT, stdout=subprocess.PIPE, text=True)
    if found.returncode:
        sys.exit(2)
    return Path(found.stdout.strip()) / 'berth'
