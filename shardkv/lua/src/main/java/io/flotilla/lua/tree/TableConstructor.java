package io.flotilla.lua.tree;

import io.flotilla.lua.runtime.LuaTable;
import io.flotilla.lua.runtime.Operations;
import io.flotilla.lua.runtime.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The expression that makes a table. Of its items, {@code keyCount} have a key. */
public record TableConstructor(List<Item> items, int keyCount) implements Expression {
  /** A value under a key, or the next value of the list. */
  public record Item(Optional<Expression> key, Expression value, int line) {}

  @Override
  public Object value(Frame frame) {
    LuaTable table = frame.run.newTable();
    table.resize(items.size() - keyCount, keyCount);
    List<Object> list = new ArrayList<>(items.size() - keyCount);
    for (int i = 0; i < items.size(); i++) {
      Item item = items.get(i);
      if (item.key().isPresent()) {
        Object key = item.key().get().value(frame);
        Object value = item.value().value(frame);
        Operations.rawSet(frame.run.at(item.line()), table, key, value);
      } else if (i < items.size() - 1) {
        list.add(item.value().value(frame));
      } else {
        Collections.addAll(list, Values.all(item.value().results(frame)));
      }
    }
    if (list.size() != items.size() - keyCount) {
      table.resize(list.size(), keyCount);
    }
    // The list comes last, because in Lua it wins over a key with the same index.
    for (int i = 0; i < list.size(); i++) {
      table.set(i + 1, list.get(i));
    }
    return table;
  }
}
