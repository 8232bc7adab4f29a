package kontiki.integration.controllers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generates stories from {@code controllers/stories.txt}. A seed always gives the same ones. */
final class StoryGenerator {
  static final Path RESOURCES = Path.of("src/test/resources/controllers");

  /** The controllers are down during this step, so that they meet several changes at once. */
  static final int RESTART_STEP = 7;

  static final int STEPS = 14;

  private static final Pattern CHOICE = Pattern.compile("<([a-z.-]+)>|\\(([^()]*\\|[^()]*)\\)");
  private static final Pattern WEIGHT = Pattern.compile("(?:(\\d+)\\* )?(.*)");

  private final Map<String, List<String>> rules = new HashMap<>();
  private final Random random;

  StoryGenerator(long seed) throws IOException {
    random = new Random(seed);
    String text = Files.readString(RESOURCES.resolve("stories.txt"));
    List<String> alternatives = new ArrayList<>();
    for (String line :
        text.replaceAll("(?m)^ *#.*", "").replaceAll("\n {4,}", " ").split("\n+", -1)) {
      if (line.startsWith(" ")) {
        MatchResult weighted = WEIGHT.matcher(line.strip()).results().findFirst().orElseThrow();
        int weight = weighted.group(1) == null ? 1 : Integer.parseInt(weighted.group(1));
        alternatives.addAll(Collections.nCopies(weight, weighted.group(2)));
      } else if (!line.isEmpty()) {
        alternatives = new ArrayList<>();
        rules.put(line.replace(":", ""), alternatives);
      }
    }
  }

  /** The subjects take turns. Only those that match the regular expression are used. */
  List<Story> generate(int count, String subjects) {
    List<String> chosen =
        rules.get("subject").stream().filter(one -> one.matches(subjects)).toList();
    return IntStream.range(0, count)
        .mapToObj(number -> story(number, chosen.get(number % chosen.size())))
        .toList();
  }

  private Story story(int number, String subject) {
    List<List<String>> steps = new ArrayList<>(steps(subject + ".start"));
    List<List<String>> ending =
        rules.containsKey(subject + ".end") ? steps(subject + ".end") : List.of();
    while (steps.size() < STEPS - ending.size()) {
      String step = subject + ".step";
      steps.addAll(steps.size() == RESTART_STEP ? steps(step, step) : steps(step));
    }
    steps.subList(STEPS - ending.size(), steps.size()).clear();
    steps.addAll(ending);
    return new Story(
        subject + "-" + number,
        IntStream.range(0, STEPS)
            .mapToObj(step ->
                steps.get(step).stream()
                    .map(action -> action.replace("STEPS_LEFT", "" + (STEPS - step)))
                    .toList())
            .toList());
  }

  private List<List<String>> steps(String... names) {
    String text =
        Stream.of(names).map(name -> "<" + name + ">").collect(Collectors.joining(" && "));
    for (Matcher found = CHOICE.matcher(text); found.find(); found = CHOICE.matcher(text)) {
      List<String> options =
          found.group(1) == null
              ? List.of(found.group(2).split("\\|", -1))
              : Objects.requireNonNull(rules.get(found.group(1)), found.group());
      text =
          found.replaceFirst(Matcher.quoteReplacement(options.get(random.nextInt(options.size()))));
    }
    return Story.parse("", text).steps();
  }
}
