# A user's rule that reads text by plain, constant and computed names, and one that copies whole maps.
rules:
- group: example.com
  versions: [v1]
  kind: RenderFarm
  inactive: "status.?stage.orValue('') == 'Done' ? 'it is done' : ''"
  vars: "{'farm': spec.farm}"
  pods:
  - forEach: vars.farm.pools.map(pool, pool)
    name: item
    replicas: "int(spec.settings['pool.' + item + '.size']) * (vars.farm.quality == 'high' ? 2 : 1)"
    labels: spec.podLabels
    template: |
      {'spec': {'nodeSelector': {'disk': metadata.annotations['example.com/disk']}, 'containers': [{
        'name': 'main', 'image': vars.farm.pools[item].picture, 'resources': {'requests': {'cpu': vars.farm.pools[item].cores}},
        'env': spec.env.map(variable, {'name': variable.name, 'value': variable.value})}]}}
- group: example.com
  versions: [v1]
  kind: Crawler
  vars: "{'amounts': spec.size}"
  pods:
  - labels: spec.tags
    template: |
      {'spec': {'nodeSelector': has(spec.login) ? spec.?placement.orValue({}) : {},
        'containers': [{'name': 'main', 'image': 'crawler', 'resources': {'requests': vars.amounts}}]}}
