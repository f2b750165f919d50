// The resources that queues show, and each queue's GPUs over the whole run, against its quota.
const CHART = {columns: 320, height: 100};

const queueNotes = [...notes].filter(([, note]) => note.topic === "Queues" && note.card);
{
  const label = r => isGpu(r) ? "GPU" : ["CPU", "memory"][r];
  const used = queueNotes.flatMap(([, {card}]) => card[5].filter(isUsed).map(([name]) => name));
  const inDemand = new Set([...resourcesShown.map(label), ...used]);
  // An event's sentence lists the meters of its card.
  const listed = meters => meters.map(([name, text]) => name + " " + text).join(", ");
  for (const [i, {card}] of queueNotes) {
    const all = listed(card[5]);
    card[5] = selectMeters(card[5], name => inDemand.has(name));
    if (all) D.texts[textOf[i]] = D.texts[textOf[i]].replace(all, () => listed(card[5]) || "nothing");
  }
}

// A pod also belongs to the queues above its own.
const queueParents = new Map(queueNotes.map(([, {card}]) => [card[0], card[1]]));
const queueNames = [...new Set([...queueParents.keys(), ...D.pods.queue.map(text => D.texts[text])])].filter(Boolean).sort();
function queuesOf(p) {
  const names = [];
  for (let name = queueName(p); name && !names.includes(name); name = queueParents.get(name)) names.push(name);
  return names;
}
const isInQueue = (p, name) => !name || (p >= 0 && queuesOf(p).includes(name));

// By queue that ever has GPUs or a quota of them: from which position on it uses how many, and its quota or -1.
const queueSeries = new Map();
for (const [i, {card}] of queueNotes) {
  const gpus = card[5].find(meter => meter[0] === "GPU"), [used, quota] = gpus ? gpus[8] : [0, -1], text = gpus ? gpus[9] : "0";
  if (gpus && !queueSeries.has(card[0])) queueSeries.set(card[0], []);
  queueSeries.get(card[0])?.push({pos: i + 1, used, quota, text});
}

// For each column the quota and the highest use, so that no peak is lost.
function chartColumns(series) {
  const columns = [];
  let now = {used: 0, quota: -1}, next = 0;
  for (let column = 1; column <= CHART.columns; column++) {
    const end = axisPos(column / CHART.columns);
    let used = now.used;
    for (; next < series.length && series[next].pos <= end; next++) { now = series[next]; used = Math.max(used, now.used); }
    columns.push({used, quota: now.quota});
  }
  return columns;
}

function queueChart(name) {
  if (!queueSeries.has(name)) return null;
  const columns = chartColumns(queueSeries.get(name)), peak = Math.max(...columns.map(c => c.used));
  const top = 1.08 * Math.max(peak, ...columns.map(c => c.quota)) || 1, y = gpus => CHART.height * (1 - gpus / top);
  const area = gpus => "M0," + CHART.height + columns.map((c, x) => "V" + y(gpus(c)) + "H" + (x + 1)).join("") + "V" + CHART.height + "Z";
  const quota = columns.map((c, x) => c.quota < 0 ? "" : (columns[x - 1]?.quota >= 0 ? "V" : "M" + x + ",") + y(c.quota) + "H" + (x + 1)).join("");
  const colour = shade(view.colour === "queue" ? groupings.queue.rank.get(name) ?? -1 : -1);
  const caption = "GPUs: peak " + (queueSeries.get(name).find(point => point.used === peak)?.text ?? "0");
  const borrows = columns.some(c => c.quota >= 0 && c.used > c.quota);
  return el("figure", {class: "chart"},
    svg("svg", {viewBox: "0 0 " + CHART.columns + " " + CHART.height, preserveAspectRatio: "none", role: "img", "aria-label": caption},
      svg("path", {d: area(c => c.used), fill: colour, opacity: 0.45}),
      svg("path", {d: area(c => c.quota < 0 ? c.used : Math.min(c.used, c.quota)), fill: colour}),
      svg("path", {class: "level", d: quota}),
      svg("path", {class: "cursor", d: "M" + axisFraction() * CHART.columns + ",0V" + CHART.height})),
    el("figcaption", {class: "dim"}, caption + (quota ? "; dashed: quota" : "") + (borrows ? "; pale: borrowed" : "")));
}
