// A tab for each topic of the notes: its cards as they are now, and its events so far.
const topics = new Map();
let cardsShown = 100;
for (const [i, note] of notes) {
  if (!note.topic) continue;
  const name = note.topic.toLowerCase();
  if (!topics.has(name)) {
    topics.set(name, []);
    $("tab-nodes").before(el("button", {type: "button", role: "tab", id: "tab-" + name, "aria-controls": "panel"}, note.topic));
  }
  topics.get(name).push(i);
}

// The results of the whole run, whatever moment is shown. Those of a job log come first.
const results = (topics.get("waits") || []).map(i => notes.get(i)).filter(note => note.card);
const logResults = results.filter(note => note.word === "jobLog");

function resultsPanel() {
  const cards = [...new Set([...logResults, ...results])].map(note => note.card);
  return [el("p", {class: "dim"}, "Results of the whole run"), ...cardTree(cards, cards.length)];
}

function topicPanel(name) {
  if (name === "waits") return resultsPanel();
  const past = topics.get(name).filter(i => i < state.pos), cards = new Map();
  for (const i of past) { const card = notes.get(i).card; if (card) cards.set(card[0], card); }
  const showMore = el("button", {type: "button", onclick: () => { cardsShown += 400; showPanel(); }}, "Show more");
  return [
    ...cardTree([...cards.values()], cardsShown, name === "queues" ? queueChart : undefined),
    ...(cards.size > cardsShown ? [showMore] : []),
    ...eventList(past.slice(-150).reverse(), past.length),
  ];
}
