"""The list to which the files of stories add theirs."""
import dataclasses
from typing import Callable, Optional

STORIES = {}


@dataclasses.dataclass
class Story:
    operator: str
    setup: str
    claims: bool
    guess: Optional[str]
    steps: Callable


def story(name, *setups, guess=None, claims=False):
    """Adds a story for each set-up, whose word replaces the star in the name. README.md explains the words.

    If the story has something that is not simulated, `guess` has words of the warning that must say so.
    With `claims`, the first set-up is also played with GPUs in claims.
    """
    def register(steps):
        operator, chosen = name.partition("-")[0], setups or ["plain"]
        for setup in chosen:
            STORIES[name.replace("*", setup)] = Story(operator, setup, False, guess, steps)
        if claims:
            STORIES[name.replace("*", chosen[0]) + "-claims"] = Story(operator, chosen[0], True, guess, steps)
    return register
