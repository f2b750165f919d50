"""Prints the sums of two builds' figures over the same worlds, with standard errors."""
import statistics

CLEARLY_WORSE = 3  # standard errors; at two, one of six figures would fail too often by chance


def error_of_sum(values):
    return statistics.stdev(values) * len(values) ** .5


def print_sums(figures, worlds, other_build, gains=()):
    """Returns the figures that are clearly worse. A figure is a cost, unless it is among the gains.

    Each world is a pair of lists with the figures' values: those of the other build, and those of this one. A difference is taken within
    each world, so its error is far below those of the sums.
    """
    worse = []
    print(f'{f"sums of {len(worlds)} worlds":37}{other_build:>19}{"this build":>19}{"difference":>19}')
    for i, figure in enumerate(figures):
        before, after = ([builds[build][i] for builds in worlds] for build in (0, 1))
        changes = [new - old for old, new in zip(before, after)]
        harm, error = -sum(changes) if figure in gains else sum(changes), error_of_sum(changes)
        cells = [f'{sum(values):{sign}.1f} ± {error_of_sum(values):.1f}' for values, sign in [(before, ''), (after, ''), (changes, '+')]]
        verdict = ('  worse' if harm > 0 else '  better') if abs(harm) > 2 * error else ''
        print(f'{figure:37}' + ''.join(f'{cell:>19}' for cell in cells) + verdict)
        if harm > CLEARLY_WORSE * error:
            worse.append(figure)
    return worse
