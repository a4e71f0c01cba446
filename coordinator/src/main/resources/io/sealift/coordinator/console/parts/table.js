// A table with paging. On a narrow screen, its rows become cards.
import { html } from '../html.js';
import { t } from '../texts.js';

/**
 * @param columns [{id, label, cell(row), sort: {ascending, descending?}, align?, isLabelled?, isWide?, isRare?, only?}].
 *     A card shows the label of a column that is labelled, and gives a wide column its own line. A rare column is hidden
 *     where a table is narrow. `only` limits it to the table or the cards, or to wide or narrow screens
 * @param linesOf splits a row into lines, each with a `key`. The cells then get these lines
 * @param busy whether new rows are loading
 * @param below a message below a row, over the whole width
 * @param selected the keys of the selected rows; without it, rows cannot be selected
 * @param onSelect receives the keys of the selected rows
 * @param labelOf the text of a row's checkbox; rows without one cannot be selected
 */
export function Table({ caption, columns, rows, rowKey, order, onOrder, busy, linesOf = (row) => [row], below = () => null, selected, onSelect, labelOf }) {
  const shown = selected ? [choosing({ rows, rowKey, selected, onSelect, labelOf }), ...columns] : columns;
  return html`<table aria-busy=${busy}>
    <caption class="unseen">${caption}</caption>
    <thead><tr>${shown.map((column) => html`<${Head} key=${column.id} column=${column} order=${order} onOrder=${onOrder} />`)}</tr></thead>
    ${rows.map((row) => {
      const message = below(row);
      return html`<tbody key=${rowKey(row)} data-id=${rowKey(row)}>${linesOf(row).map((line) => html`<tr key=${line.key} data-selected=${selected ? selected.includes(rowKey(row)) : null}>
        ${shown.map((column) => html`<td key=${column.id} data-label=${column.label} data-column=${column.id} data-align=${column.align}
          data-rare=${column.isRare} data-labelled=${column.isLabelled} data-wide=${column.isWide} data-only=${column.only}>${column.cell(line)}</td>`)}</tr>`)}
        ${message && html`<tr class="below"><td colspan=${shown.length}>${message}</td></tr>`}</tbody>`;
    })}
  </table>`;
}

/** The column with a checkbox for each row, and one for all of them. */
function choosing({ rows, rowKey, selected, onSelect, labelOf }) {
  const possible = rows.filter((row) => labelOf(row)).map(rowKey);
  const all = possible.length > 0 && possible.every((key) => selected.includes(key));
  return {
    id: 'select',
    label: '',
    head: html`<input type="checkbox" aria-label=${t('select.all')} checked=${all} disabled=${possible.length === 0} onChange=${() => onSelect(all ? [] : possible)} />`,
    cell: (row) => labelOf(row) && html`<input type="checkbox" aria-label=${labelOf(row)} checked=${selected.includes(rowKey(row))}
      onChange=${() => onSelect(selected.includes(rowKey(row)) ? selected.filter((key) => key !== rowKey(row)) : [...selected, rowKey(row)])} />`,
  };
}

function Head({ column, order, onOrder }) {
  const place = { scope: 'col', 'data-column': column.id, 'data-align': column.align, 'data-rare': column.isRare, 'data-only': column.only };
  if (column.head) return html`<th ...${place}>${column.head}</th>`;
  if (column.id === 'actions') return html`<th ...${place}><span class="unseen">${column.label}</span></th>`;
  if (!column.sort) return html`<th ...${place}>${column.label}</th>`;
  const isUp = order === column.sort.ascending;
  const isDown = column.sort.descending !== undefined && order === column.sort.descending;
  // A column with one direction returns to the default order.
  const next = isUp ? column.sort.descending || '' : column.sort.ascending;
  return html`<th ...${place} aria-sort=${isUp ? 'ascending' : isDown ? 'descending' : 'none'}>
    <button type="button" class="sort" onClick=${() => onOrder(next)}>${column.label}<span aria-hidden="true">${isUp ? '↑' : isDown ? '↓' : ''}</span></button>
  </th>`;
}

export function Pages({ offset, size, total, onOffset }) {
  if (total <= size && offset === 0) return html`<p class="hint" role="status">${t('count', { n: total })}</p>`;
  const last = Math.min(total, offset + size);
  // A disabled button would lose the keyboard focus.
  const step = (text, to, isOver) => html`<button type="button" aria-disabled=${isOver} onClick=${() => isOver || onOffset(to)}>${text}</button>`;
  return html`<nav class="pages" aria-label=${t('pages')}>
    ${step(t('previous'), Math.max(0, offset - size), offset === 0)}
    <span role="status">${t('range', { from: Math.min(offset + 1, total), to: last, total })}</span>
    ${step(t('next'), offset + size, last >= total)}
  </nav>`;
}
