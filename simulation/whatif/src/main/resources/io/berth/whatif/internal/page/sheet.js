// A page of one moment: paragraphs, then cards.
const {paragraphs, cards} = JSON.parse($("data").textContent);
document.documentElement.dataset.theme = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
// This page lacks the requests of waiting pods, so any bound may matter.
for (const card of cards) card[5] = selectMeters(card[5], () => true);
$("sheet").append(...paragraphs.map(([tone, text]) => el("p", {class: "banner " + tone}, text)), ...cardTree(cards, Infinity));
