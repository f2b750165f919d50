"""Usage: main.py --list [PATTERN...], or main.py BERTH FOLDER [PATTERN...]. conformance/cluster --autoscaler runs it; see README.md."""
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent.parent))
from bench import Bench
from live.verdicts import main
from stories import STORIES

if __name__ == "__main__":
    sys.exit(main(STORIES, Bench, *sys.argv[1:]))
