// A page of one moment: paragraphs, then cards.
const {paragraphs, cards} = JSON.parse($("data").textContent);
document.documentElement.dataset.theme = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
$("sheet").append(...paragraphs.map(([tone, text]) => el("p", {class: "banner " + tone}, text)), ...cardTree(cards, Infinity));
