package io.flotilla.copies.tables;

import io.flotilla.client.blocking.TableDefinition;
import io.flotilla.client.blocking.TableKeys;
import java.util.Optional;

/**
 * What is known of a table before the first write. It has a live definition, a saved one, or both.
 *
 * @param saved the definition among the records. Under a new prefix, none of its indexes is ready
 * @param isCovered whether the command selects all keys of the table
 * @param changesKeys whether it would write or delete one of them
 * @param keepsLiveKeys whether a row or an entry would stay that is not as it was saved
 */
public record TableFacts(
    TableKeys keys,
    Optional<TableDefinition> live,
    Optional<TableDefinition> saved,
    boolean isCovered,
    boolean changesKeys,
    boolean keepsLiveKeys) {}
