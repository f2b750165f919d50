// Every plugin's verdict and score for one pod.
const leftOutText = () => D.coverage[1].toLocaleString("en") + " of " + plural(D.coverage[0], "cycle")
  + " are explained: those that found no node first, and an even sample of the others.";
const keepIt = p => ["Add ", el("code", {}, "--explain " + podKey(p)), " to the command to keep them."];

function explanation(p) {
  const cycles = explained.get(p);
  if (!cycles) {
    const wasTried = what.some((w, i) => w === W.cycle && subject[i] === p);
    return wasTried ? [el("h3", {}, "Verdicts"), el("p", {class: "dim"}, "This pod's are not kept. " + leftOutText() + " ", ...keepIt(p))] : [];
  }
  // The last one so far; before the first, that one. Cycle 0 is the end of the run.
  const e = cycles.findLast(([, cycle]) => cycle ? cycleBegan(p, cycle) < state.pos : state.pos === M) || cycles[0];
  const [, cycle, message, count, columns, groups, whyNotBest, lacksCauses, isNamed] = e, began = cycleBegan(p, cycle);
  const parts = [el("h3", {}, "Verdicts " + (cycle ? "in cycle " + cycle : "at the end"), ...began < 0 ? [] : [" at ", timeLink(began)])];
  if (message && !(state.pod[p] === PENDING && whyPending(p).includes(D.texts[message]))) parts.push(reason(D.texts[message], "cycle"));
  for (let i = 0; i < groups.length; i += 3) {
    const no = objections(groups[i]);
    parts.push(el("p", {}, el("b", {}, groups[i + 1].toLocaleString("en")), groups[i + 1] === 1 ? " node: " : " nodes: ",
      el("span", {class: no.length ? "bad" : "good"}, no.map(o => o[1] + " (" + o[0] + ")").join("; ") || "fits"),
      dim(" such as "), ...groups[i + 2].slice(0, 2).flatMap((n, k) => [k ? ", " : "", nodeLink(n)])));
  }
  const end = began < 0 ? -1 : what.findIndex((w, i) => i > began && subject[i] === p && (w === W.bound || w === W.rejected || w === W.error));
  const chosen = end >= 0 && what[end] === W.bound ? extra[end] : -1;
  const rows = Array.from({length: columns.length / 5}, (_, k) => columns.slice(5 * k, 5 * k + 5));
  const best = rows.reduce((most, row) => Math.max(most, row[3]), 1);
  rows.sort((a, b) => (b[0] === chosen) - (a[0] === chosen));
  return [
    ...parts,
    lacksCauses ? el("p", {class: "dim"}, "The causes of this cycle's rejections are not kept. ", ...keepIt(p)) : null,
    isNamed && rows.length < count ? el("p", {class: "dim"}, "The named pods have too many verdicts to keep all nodes of each cycle. ",
      "Name fewer pods with ", el("code", {}, "--explain"), ", or shorten the run.") : null,
    rows.length < count ? el("p", {class: "dim"}, "Of " + plural(count, "node") + ", " + (chosen < 0 ? "" : "the chosen one and ") + "the best:") : null,
    ...cutList("verdicts", rows, 60, "node", row => nodeCard(row, best, row[0] === chosen, D.texts[whyNotBest])),
  ];
}

// Pairs of a plugin and its reason.
function objections(set) {
  const v = D.verdicts[set], no = [];
  for (let i = 0; i < v.length; i += 2) if (v[i + 1] > 1) no.push([D.plugins[v[i]], D.statuses[v[i + 1] - 2]]);
  return no;
}

function nodeCard([n, set, scoreSet, total, lines], best, isChosen, whyNotBest) {
  const no = objections(set), v = D.verdicts[set], filters = [];
  const scores = D.scores[scoreSet].map(text => el("span", {class: "chip"}, D.texts[text]));
  for (let i = 0; i < v.length; i += 2) if (v[i + 1] < 2) filters.push(el("span", {class: "chip" + (v[i + 1] ? "" : " ok")}, D.plugins[v[i]] + (v[i + 1] ? " –" : " ✓")));
  return el("div", {class: "card verdict"},
    el("p", {}, nodeLink(n), " ", el("b", {class: no.length ? "bad" : "good"}, no.length ? "does not fit" : isChosen ? "was chosen" : "fits"),
      scores.length ? dim((no.length ? ", would score " : ", score ") + total) : null),
    meter(PARTS * total / best, no.length ? "faint" : ""),
    isChosen && whyNotBest ? el("p", {class: "hold"}, "Other nodes score higher. " + whyNotBest) : null,
    ...no.map(o => el("p", {}, el("span", {class: "chip no"}, o[0]), " " + o[1])),
    ...D.lines[lines].map(text => el("p", {class: "line"}, D.texts[text])),
    scores.length ? el("div", {class: "chips", "aria-label": "scores"}, ...scores) : null,
    section("filters " + n, false, plural(filters.length, "filter") + " without an objection", el("div", {class: "chips"}, ...filters)));
}
