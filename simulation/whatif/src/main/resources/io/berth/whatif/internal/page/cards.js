// Draws cards, the state of a feature's objects, as a tree. Amounts are thousandths of a bar; -1 stands for none.
const hasMark = ([, , , , , quota, limit, fair]) => quota >= 0 || limit >= 0 || fair > 0;

function gauge(meter) {
  const [label, text, exceeded, used, added, quota, limit, fair] = meter;
  const part = (name, width) => el("i", {class: name, style: "width:" + width / 10 + "%"});
  const mark = (name, at) => at < 0 ? null : el("b", {class: name, style: "left:" + at / 10 + "%"});
  // Without a mark a bar has no scale.
  const bar = !hasMark(meter) ? null
    : el("div", {class: "track", "aria-hidden": "true"}, part("used", used), part("added", added),
      mark("quota", quota), mark("limit", limit), mark("fair", fair));
  return el("div", {class: exceeded ? "gauge over" : "gauge"}, label + " ", el("span", {class: exceeded ? "bad" : "dim"}, text), bar);
}

const isUsed = ([, , exceeded, , added, , , , [used]]) => exceeded || added > 0 || used > 0;

// A queue's meters, GPUs first. A resource that the queue does not use is left out, unless it is in demand and has a bound or a share.
function selectMeters(meters, isInDemand) {
  const selected = meters.filter(meter => isUsed(meter) || (hasMark(meter) && isInDemand(meter[0])));
  return selected.sort(([a], [b]) => (b === "GPU") - (a === "GPU"));
}

function cardBox([id, , status, tone, lines, meters], depth, chart) {
  return el("div", {class: "card state " + tone, style: "--depth:" + Math.min(depth, 8)},
    el("p", {}, el("b", {}, id), " ", el("span", {class: tone || "dim"}, status)),
    chart,
    el("div", {class: "gauges"}, ...meters.map(gauge)),
    ...lines.map(line => el("p", {}, line)));
}

function gaugeKey(cards) {
  const meters = cards.flatMap(card => card[5]);
  const names = [["used", "in use"], meters.some(m => m[4] > 0) && ["added", "asked for"], ["quota", "quota"], ["limit", "limit"],
    meters.some(m => m[7] >= 0) && ["fair", "fair share"]];
  const entry = ([name, text]) => el("span", {}, el("i", {class: name}), text);
  return meters.length ? [el("p", {class: "key dim"}, ...names.filter(Boolean).map(entry))] : [];
}

// Each card below its parent; a card whose parent is unknown is a root.
function cardTree(cards, most, chartOf = () => null) {
  const children = new Map(cards.map(card => [card[0], []])), roots = [], boxes = [];
  for (const card of cards) (children.get(card[1]) || roots).push(card);
  const stack = roots.reverse().map(card => [card, 0]);
  while (stack.length && boxes.length < most) {
    const [card, depth] = stack.pop();
    boxes.push(cardBox(card, depth, chartOf(card[0])));
    for (const child of children.get(card[0]).reverse()) stack.push([child, depth + 1]);
  }
  return [...gaugeKey(cards), ...boxes];
}
