"""Edits of a parsed profile of a KubeSchedulerConfiguration."""


def set_args(profile, args_by_plugin):
    """Adds these arguments to those that the profile gives its plugins."""
    entries = profile.setdefault('pluginConfig', [])
    for name, args in args_by_plugin.items():
        if all(entry['name'] != name for entry in entries):
            entries.append({'name': name})
        for entry in entries:
            if entry['name'] == name:
                entry['args'] = {**entry.get('args', {}), **args}


def join(profile, other):
    """Adds the plugins and the arguments of another profile."""
    enabled = profile['plugins']['multiPoint']['enabled']
    enabled += [plugin for plugin in other['plugins']['multiPoint']['enabled'] if plugin not in enabled]
    set_args(profile, {entry['name']: entry['args'] for entry in other.get('pluginConfig', [])})
