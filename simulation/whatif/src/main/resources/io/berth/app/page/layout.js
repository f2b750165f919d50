// Where each node is drawn: in rows, under the headings of a label's values if one is chosen.
const HEADING = 22;

// By node, its last labels.
const nodeLabels = Array.from({length: N}, () => new Map());
for (let i = 0; i < M; i++) {
  if (what[i] !== W.nodeJoined && what[i] !== W.nodeChanged) continue;
  nodeLabels[subject[i]] = new Map(D.states[extra[i]][3].map(label => label.split(/=(.*)/s, 2)));
}

// The labels that divide the nodes, but do not merely name them. Racks and their like are chosen unasked.
const groupKeys = [...new Set(nodeLabels.flatMap(labels => [...labels.keys()]))].sort().filter(key => {
  const values = new Set(nodeLabels.map(labels => labels.get(key))).size;
  return values > 1 && values < N;
});
const usualGroupKey = groupKeys.find(key => /rack/i.test(key)) || groupKeys.find(key => /clique|block/i.test(key)) || "";

// Pairs of a heading and its nodes.
function nodeGroups(key) {
  const groups = new Map();
  for (let n = 0; n < N; n++) {
    const name = !key ? "" : nodeLabels[n].has(key) ? key.replace(/^.*\//, "") + " " + nodeLabels[n].get(key) : "without the label";
    if (!groups.has(name)) groups.set(name, []);
    groups.get(name).push(n);
  }
  return [...groups].sort((a, b) => a[0].localeCompare(b[0], "en", {numeric: true}));
}

// Puts groups side by side while they fit, with so much space between them.
function arrange(groups, width, w, h, gap, between) {
  const columns = Math.max(1, Math.floor((width + gap + 0.5) / (w + gap))), cells = [], headings = [];
  let x = 0, y = 0, bottom = 0;
  for (const [name, nodes] of groups) {
    const across = Math.min(columns, nodes.length) * (w + gap) - gap;
    if (x > 0 && x + across > width + 0.5) { x = 0; y = bottom; }
    const top = y + (name ? HEADING : 0);
    if (name) headings.push({name, x, y, w: across});
    nodes.forEach((n, i) => { cells[n] = {x: x + i % columns * (w + gap), y: top + Math.floor(i / columns) * (h + gap)}; });
    bottom = Math.max(bottom, top + Math.ceil(nodes.length / columns) * (h + gap));
    x += across + between;
  }
  return {cells, headings, height: bottom};
}

function layout() {
  const box = $("scroll"), narrow = innerWidth <= 800;
  const width = Math.max(200, box.clientWidth - (narrow ? 20 : 28));
  const height = narrow ? Math.max(240, innerHeight * 0.3) : Math.max(200, box.clientHeight - 18);
  const bars = mostBars;
  view.mode = N <= 40 ? "card" : "tank";
  const groups = nodeGroups(view.groupKey), between = 12;
  let w, h, gap;
  if (view.mode === "card") {
    gap = N <= 12 ? 12 : 6;
    // While nodes are few, their pods have room for names.
    view.names = N <= 12 ? Math.min(14, mostPods) : 0;
    h = 34 + bars * 34 + (view.names ? 8 + view.names * 20 : 0);
    // Cards become narrower before the reader has to scroll.
    const wanted = Math.min(width, (N > 12 && arrange(groups, width, 250, h, gap, between).height > height ? 160 : 250) * view.zoom);
    const columns = Math.max(1, Math.min(N, Math.floor((width + gap) / (wanted + gap))));
    w = Math.min((width - gap * (columns - 1)) / columns, 420 * view.zoom);
  } else {
    gap = 3;
    // The largest tanks of which all can be seen at once, though not too small to point at.
    w = 90;
    while (w > 9 && arrange(groups, width, w, w * 1.35, gap, between).height > height) w--;
    w = Math.min(180, w * view.zoom);
    h = Math.round(w * 1.35);
  }
  Object.assign(view, {w, h, gap}, arrange(groups, width, w, h, gap, between));
  const canvas = $("cluster"), scale = devicePixelRatio || 1;
  const cssWidth = width, cssHeight = Math.max(40, view.height);
  canvas.width = Math.round(cssWidth * scale); canvas.height = Math.round(Math.min(cssHeight, 16000 / scale) * scale);
  canvas.style.width = cssWidth + "px"; canvas.style.height = canvas.height / scale + "px";
}

const cellX = n => view.cells[n].x;
const cellY = n => view.cells[n].y;
