/* global document */

/** @param {string} text whose letter case, width and invisible characters do not matter */
const fold = (text) => text.normalize('NFKC').toLowerCase().replace(/\p{Cf}/gu, '');
const searchBox = /** @type {HTMLInputElement} */ (document.getElementById('search'));
const cards = Array.from(document.querySelectorAll('section'),
    (card) => ({card, text: fold(`${card.textContent} ${card.dataset.other}`)}));
/** @type {Map<string, string[]>} */
const synonyms = new Map(Object.entries(JSON.parse(searchBox.dataset.synonyms || '{}')));

/**
 * Cuts a word around the longest everyday word in it, as the Go package everyday does.
 * @param {string[]} word its characters
 * @return {string[][]} the alternatives of each part
 */
function splitWord(word) {
  for (let size = word.length; size > 1 && word.length <= 20; size--) {
    for (let at = 0; at + size <= word.length; at++) {
      const terms = synonyms.get(word.slice(at, at + size).join(''));
      if (terms) {
        const filler = /^(我要|我想|我的|查询|查|办理|证明|信息|记录|材料|情况)+$/u;
        const rests = [word.slice(0, at), word.slice(at + size)]
          .filter((rest) => rest.length > 1 && !filler.test(rest.join('')));
        return [terms, ...rests.flatMap(splitWord)];
      }
    }
  }
  return [[word.join('').replace(/(..)[局厅委]$/u, '$1')]];
}

/** Shows the catalogue items that contain every part of the search. */
function filterCards() {
  const parts = fold(searchBox.value).split(/[\s,;、。]+/).flatMap((word) => splitWord(Array.from(word)));
  for (const {card, text} of cards) {
    card.hidden = !parts.every((terms) => terms.some((term) => text.includes(term)));
  }
  const found = cards.filter(({card}) => !card.hidden);
  document.querySelectorAll('#found')[0].textContent = String(found.length);
}

searchBox.addEventListener('input', filterCards);
document.querySelectorAll('.search')[0].removeAttribute('hidden');
filterCards();
