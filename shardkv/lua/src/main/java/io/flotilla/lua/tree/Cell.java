package io.flotilla.lua.tree;

/** Holds a variable that closures share. */
final class Cell {
  Object value;

  Cell(Object value) {
    this.value = value;
  }
}
