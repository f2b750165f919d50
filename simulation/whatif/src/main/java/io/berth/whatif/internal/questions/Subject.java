package io.berth.whatif.internal.questions;

/**
 * The object that a question is about.
 *
 * @param name the name of an object of the input, or of a file
 * @param isFile whether the object is in a file of this name
 */
public record Subject(String name, boolean isFile) {
  @Override
  public String toString() {
    return name;
  }
}
