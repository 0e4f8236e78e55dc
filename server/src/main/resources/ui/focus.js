/** Keeps the keyboard's place when the control that has the focus is removed, hidden or disabled. */

/** The control that had the focus last, and the elements around it, from the inside out. */
let trail = [];
/** The element of the trail that holds the focus for that control. */
let standIn;

const keyOf = (control) => control.dataset.key ?? control.ariaLabel ?? control.textContent;
const isUsable = (element) => !element.disabled && element.getClientRects().length > 0;

export function keepFocus() {
  // A text field reports its change while the user leaves it. It must not get the focus back then.
  ['focusin', 'click', 'change'].forEach((type) => addEventListener(type, remember, true));
  new MutationObserver(restore).observe(document.body, { subtree: true, childList: true, attributeFilter: ['hidden', 'disabled'] });
}

/** Gives the focus to any element, without adding it to the stops of the tab key. */
export function focusOn(element) {
  if (element.tabIndex < 0) {
    element.tabIndex = -1;
  }
  element.focus({ preventScroll: true });
}

function remember({ type }) {
  if (type === 'focusin' && document.activeElement === standIn) {
    return;
  }
  standIn = undefined;
  trail = [];
  for (let element = document.activeElement; element !== document.body; element = element.parentElement) {
    trail.push(element);
  }
}

/**
 * Gives the focus to the successor of the control: the one with the same `data-key`, or else with the same label. Until
 * there is one, the nearest element around it has the focus. Another control must not get it, because Enter would press it.
 */
function restore() {
  const [lost, ...around] = trail;
  if (!lost || (lost === document.activeElement && isUsable(lost))) {
    return;
  }
  const near = around.find(isUsable) ?? document.querySelector('main');
  const successor = [lost, ...near.querySelectorAll(lost.tagName)].find((each) => keyOf(each) === keyOf(lost) && isUsable(each));
  standIn = successor ? undefined : near;
  focusOn(successor ?? near);
}
