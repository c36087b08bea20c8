/**
 * What all stores of a node share.
 *
 * <pre>
 * StoreSeams, StoreSizes    the disk and the loops; the sizes of memory and files
 * ├ MergeTurns, MergeSpace  share the file loop and the free space among merges
 * ├ ReadBudget              bounds the rows and keys that were read and not yet used
 * └ MappedFiles             deletes files so that their space returns
 * </pre>
 */
package io.flotilla.shardkv.store.resources;
