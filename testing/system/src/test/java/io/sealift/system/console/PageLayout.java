package io.sealift.system.console;

import static java.util.Objects.requireNonNull;

import com.microsoft.playwright.Page;
import java.util.List;

/** Finds elements whose content runs out of them, and words of two elements that stick together. */
final class PageLayout {
  // Waits a few frames, in which the page draws itself again for a new size or new colours. Clipped
  // elements are for screen readers. Fields scroll. The title of a text that is cut off contains
  // all of it.
  private static final String PROBLEMS =
      """
      async () => {
        for (let frame = 0; frame < 9; frame++) await new Promise(requestAnimationFrame);
        const problems = [];
        const text = (element) => `<${element.localName}> "${element.textContent.trim().slice(0, 60)}"`;
        const isClipped = (element) => element !== null
            && (getComputedStyle(element).clipPath !== 'none' || isClipped(element.parentElement));
        const isCut = (element) => element.title && getComputedStyle(element).textOverflow === 'ellipsis';
        const seen = new Set([...document.querySelectorAll('*')]
            .filter((element) => element.checkVisibility() && !isClipped(element)));
        for (const element of seen) {
          const beyond = element.scrollWidth - element.clientWidth;
          if (element.clientWidth > 0 && beyond > 1 && !element.matches('input, select') && !isCut(element)) {
            problems.push(`${beyond} px run out of ${text(element)}`);
          }
        }
        const edge = (node, at) => {
          const range = document.createRange();
          range.setStart(node, at);
          range.setEnd(node, at + 1);
          return range.getBoundingClientRect();
        };
        const nodes = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT,
            (node) => (node.data.trim() && seen.has(node.parentElement) ? 1 : 2));
        let last = nodes.nextNode();
        for (let next = nodes.nextNode(); next; last = next, next = nodes.nextNode()) {
          const [before, after] = [last.data.trimEnd(), next.data.trimStart()];
          if (last.parentElement === next.parentElement || isCut(last.parentElement) || !/[\\p{L}\\p{N}.!?]$/u.test(before)
              || !/^[\\p{L}\\p{N}]/u.test(after)) continue;
          const end = edge(last, before.length - 1);
          const start = edge(next, next.data.length - after.length);
          if (start.top < end.bottom && end.top < start.bottom && Math.abs(start.left - end.right) < 2) {
            problems.push(`"${before}" sticks to "${after}"`);
          }
        }
        return problems;
      }
      """;

  private PageLayout() {}

  /** One line for each problem of what is seen now. */
  static List<String> problems(Page page) {
    return ((List<?>) requireNonNull(page.evaluate(PROBLEMS)))
        .stream().map(String::valueOf).toList();
  }
}
