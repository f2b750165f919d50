// Who was evicted, for whom, and why: by the scheduler, a drain, a taint or the loss of a node.

// With a queue chosen, those of its pods and those for its pods. Below them are the brakes and the requests for room.
function evictionsPanel() {
  const own = evictions.filter(one => isInQueue(one.pod, view.queue) || isInQueue(one.by, view.queue));
  const past = own.filter(one => one.at < state.pos), later = own.length - past.length;
  const lost = past.filter(one => isInQueue(one.pod, view.queue)), caused = past.filter(one => !isInQueue(one.pod, view.queue));
  const ofQueue = view.queue && " of this queue";
  return [
    queueFilter(),
    lost.length ? section("victims", true, plural(lost.length, "pod") + ofQueue + " evicted", ...evictionCards(lost))
      : el("p", {class: "dim"}, "No pod" + ofQueue + " has been evicted until this moment."),
    caused.length ? section("caused", true, plural(caused.length, "other pod") + " evicted for this queue", ...evictionCards(caused)) : null,
    later ? el("p", {class: "dim"}, "Later in the run: " + plural(later, "eviction") + ". ", link("Go to the end", () => $("last").click())) : null,
    ...!view.queue && topics.get("evictions").some(i => i < state.pos) ? topicPanel("evictions") : [],
  ];
}

// The latest first. Pods that leave one node at one time for one pod share a card.
function evictionCards(some) {
  return cutList("evictions", grouped(some, one => [times[one.at], one.node, one.by].join()).reverse(), 60, "card", evictionCard);
}

// The time leads to the end of its instant, unless the whole run is one.
const evictionTime = one => timeLink(one.at, D.length ? totals.settled[one.at + 1] : one.at + 1);

function evictionCard(victims) {
  const last = victims.at(-1), {by, node} = last, count = plural(victims.length, "pod");
  const title = by < 0 ? [count + (victims.length === 1 ? " was" : " were") + " evicted from ", nodeLink(node)]
    : [podLink(by), " preempted " + count + " on ", nodeLink(node)];
  // What follows is told by the causes already.
  const need = last.said < 0 ? "" : D.texts[textOf[last.said]].replace(/ preemption: .*$/, "");
  const shown = shownOf("victims " + victims[0].at, 12);
  return el("div", {class: "card eviction"},
    el("p", {}, "At ", evictionTime(last), ", ", ...title),
    ...grouped(victims.slice(0, shown), one => one.cause).map(alike =>
      el("div", {class: "victims"}, ...alike.map(victimLine), el("p", {class: "cause"}, "Cause: " + alike[0].cause))),
    showMore("victims " + victims[0].at, shown, victims.length, "pod"),
    by < 0 ? null : el("p", {}, "For ", podDot(by), " " + D.pods.name[by], dim(": " + [...standing(by), "requests " + sizeName(by), whereNow(by)].join("; "))),
    need ? section("preemptor " + last.at, false, "why it needed room", el("p", {}, need)) : null,
    state.holds.has(by) ? el("p", {}, "Held for it: ", heldText(by)) : null);
}

const standing = p => [queueName(p) && "queue " + queueName(p), "priority " + D.pods.priority[p]].filter(Boolean);
const whereNow = p => state.pod[p] === PLACED ? "now on " + (state.podNode[p] < 0 ? "an unknown node" : D.nodes[state.podNode[p]])
  : state.pod[p] === PENDING ? "still pending" : "gone by now";

// A victim that was not bound yet goes back to the queue, and may get a node later.
function victimLine({pod, at, allocations}) {
  const had = [D.requestTexts[sizes[pod]], allocations.map(allocationText).join(", ")].filter(Boolean).join(" and ");
  const isLeaving = state.pod[pod] === PLACED && state.podSince[pod] <= at;
  return el("p", {class: "victim"}, podDot(pod), " ", podLink(pod),
    dim(" " + [...standing(pod), had && "had " + had, isLeaving ? "on its way out" : whereNow(pod)].filter(Boolean).join("; ")));
}

// For whom a pod was evicted, who was evicted for it, and what is held for it.
function evictionFacts(p) {
  const past = evictions.filter(one => one.at < state.pos), victims = past.filter(one => one.by === p);
  return [
    ...past.filter(one => one.pod === p).map(one => el("p", {class: "bad"}, "Evicted at ", evictionTime(one), " from ", nodeLink(one.node),
      ...one.by < 0 ? [] : [" for ", podLink(one.by)], ". Cause: " + one.cause)),
    ...cutList("evicted for a pod", victims, 12, "victim", one => el("p", {}, "Evicted for it: ", podLink(one.pod), " at ", evictionTime(one))),
    state.holds.has(p) ? el("p", {}, "Held for it: ", heldText(p)) : null,
  ];
}
