package kontiki.integration.controllers;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What users and kubelets do to the objects of one namespace. {@code controllers/stories.txt}
 * describes the actions.
 *
 * @param steps the actions of each step. The controllers come to rest after each step.
 */
record Story(String name, List<List<String>> steps) {
  /** Reads the form that {@link #toString} writes. */
  static Story parse(String name, String text) {
    return new Story(
        name,
        Stream.of(text.split(";;", -1))
            .map(step ->
                Stream.of(step.split("&&", -1))
                    .map(String::strip)
                    .filter(one -> !one.isEmpty())
                    .toList())
            .toList());
  }

  Story until(int step) {
    return new Story(name, steps.subList(0, step + 1));
  }

  @Override
  public String toString() {
    return steps.stream()
        .map(actions -> String.join(" && ", actions))
        .collect(Collectors.joining("\n;; "));
  }
}
