/**
 * Keeps the indexes of tables true while a restore or an import writes their keys.
 *
 * <p>A command has no index functions, so it cannot mend an entry. It can only tell whether a table
 * ends exactly as it was saved. Suppose that order 7 was open in the backup, and is paid now. To
 * bring back the missing keys adds its old entry, and the index counts an open order that is none.
 *
 * <p>So an index is unready from before the first write, and becomes ready again only if it was
 * ready in the saved table, and the rows and its entries are then the saved ones. The saved
 * definition is never written over a live one: it would bring back a dropped index, and lower the
 * generation by which running clients notice a change.
 *
 * <pre>
 * TableSearch      finds the tables among the records, and gathers their facts
 * ├ CopyMode       what the command does to live keys
 * └ TableFacts     what is known of one table before the first write
 * TablePlan        what becomes of its indexes; pure
 * TableChanges     carries the plans out
 * TableComparison  compares the live rows and entries with the records
 * LiveTables       reads definitions and keys, also in a closed cluster
 * </pre>
 */
package io.flotilla.copies.tables;
