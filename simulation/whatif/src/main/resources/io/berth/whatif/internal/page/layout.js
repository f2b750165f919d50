// Where each node is drawn: in rows, under the headings of a label's values if one is chosen.
const HEADING = 22;
// A node's card has a title, a bar for each resource, and lines that name pods.
const CARD = {title: 26, bar: 28, line: 16, foot: 4, gap: 8, width: 240, minWidth: 150, maxWidth: 420, maxLines: 14};
const linesTop = bars => CARD.title + bars * CARD.bar;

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

// Puts groups side by side while they fit, with so much space between them. A group has at most `groupColumns` nodes in a row.
function arrange(groups, width, w, h, gap, between, groupColumns = N) {
  const columns = Math.max(1, Math.min(groupColumns, Math.floor((width + gap + 0.5) / (w + gap)))), cells = [], headings = [];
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
  return {w, h, gap, cells, headings, height: bottom - gap};
}

// Before the reader has to scroll, cards list fewer pods, and then become narrower. Enlarged cards list as many pods as they may.
function arrangeCards(groups, width, height) {
  const {gap} = CARD, allLines = Math.min(CARD.maxLines, mostPods + (anyHolds ? 1 : 0));
  const columnsOf = w => Math.max(1, Math.min(N, Math.floor((width + gap) / (w + gap))));
  const cards = ({columns, groupColumns}, lines) => {
    const w = Math.min((width + gap) / columns - gap, CARD.maxWidth * view.zoom), h = linesTop(mostBars) + lines * CARD.line + CARD.foot;
    return {lines, ...arrange(groups, width, w, h, gap, gap, groupColumns)};
  };
  const grids = [];
  for (let columns = columnsOf(CARD.width); columns <= columnsOf(CARD.minWidth); columns++) {
    for (let groupColumns = columns; groupColumns > 0; groupColumns--) grids.push({columns, groupColumns});
  }
  const overflow = grid => Math.max(0, cards(grid, 1).height - height);
  const best = grids.reduce((a, b) => overflow(b) < overflow(a) ? b : a);
  const columns = Math.max(1, Math.round(best.columns / view.zoom));
  const grid = columns === best.columns ? best : {columns: Math.min(columns, columnsOf(CARD.minWidth / 2))};
  let lines = allLines;
  while (view.zoom < 1.1 && lines > 1 && cards(grid, lines).height > height) lines--;
  return cards(grid, lines);
}

// The largest tanks of which all can be seen at once, though not too small to point at.
function arrangeTanks(groups, width, height) {
  const tanks = w => arrange(groups, width, w, Math.round(w * 1.35), 3, 12);
  let w = 90;
  while (w > 9 && tanks(w).height > height) w--;
  return tanks(Math.min(180, w * view.zoom));
}

function layout() {
  const box = $("scroll"), narrow = innerWidth <= 800;
  const width = Math.max(200, box.clientWidth - (narrow ? 20 : 28));
  const height = narrow ? Math.max(240, innerHeight * 0.3) : Math.max(200, box.clientHeight - 18);
  view.mode = N <= 40 ? "card" : "tank";
  Object.assign(view, (view.mode === "card" ? arrangeCards : arrangeTanks)(nodeGroups(view.groupKey), width, height));
  const canvas = $("cluster"), scale = devicePixelRatio || 1;
  const cssWidth = width, cssHeight = Math.max(40, view.height);
  canvas.width = Math.round(cssWidth * scale); canvas.height = Math.round(Math.min(cssHeight, 16000 / scale) * scale);
  canvas.style.width = cssWidth + "px"; canvas.style.height = canvas.height / scale + "px";
}

const cellX = n => view.cells[n].x;
const cellY = n => view.cells[n].y;
