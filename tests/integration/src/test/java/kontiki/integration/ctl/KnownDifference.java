package kontiki.integration.ctl;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.apply.LastAppliedAnnotation;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * A difference between ctl and kubectl that is kept on purpose.
 *
 * @param name the words that introduce it in docs/ctl.md
 * @param explains whether it accounts for all that differs in a comparison
 */
record KnownDifference(String name, Predicate<OutcomeComparison> explains) {
  static final String DELETE_FORMAT =
      "^delete .*--output=(?i)(json|yaml|jsonpath(-file)?=\\S{2,}) ";

  private static final String EMPTY_VALUE =
      "--(filename|from-file|context|port|restart|sort-by|types|image|env|annotations|as)=\\s|^set"
          + " image .*=\\s|^delete .*--(namespace|selector)=\\s";

  static final List<KnownDifference> ALL =
      List.of(
          new KnownDifference("from NAMESPACE namespace", KnownDifference::lacksOnlyNamespace),
          new KnownDifference("An empty value", refused("").and(line(EMPTY_VALUE))),
          new KnownDifference(
              "invalid name, also in a client dry run",
              refused("name may not be empty|not TYPE/NAME|invalid (resource name|namespace)")
                  .and(line("--dry-run|^events|^top"))),
          new KnownDifference(
              "A number with a leading zero",
              line("=(010|4294967296) ").and(refused("not a whole number"))),
          new KnownDifference(
              "`my_app`", line("^create deploy.*=my_app").and(OutcomeComparison::sameCode)),
          new KnownDifference(
              "`logs deployment/web`",
              line("^logs .*deploy/web").and(OutcomeComparison::ctlChangedNothing)),
          new KnownDifference("`--env` takes", accepted("invalid env|--raw must be a valid URL")),
          new KnownDifference(
              "An invalid `-o`",
              refused("").and(line("--output=(xml|json=x|jsonpath|jsonpath=\\{) "))),
          new KnownDifference("conflicting values", refused("conflicting values")),
          new KnownDifference(
              "without objects, or with a syntax error",
              refused("no objects passed|error parsing /")),
          new KnownDifference(
              "that kubectl would ignore",
              refused(
                  "Unmatched argument|unexpected argument|expected one name|error parsing"
                      + " jsonpath|find any field|--raw cannot|either one --from-file|unknown"
                      + " field")),
          new KnownDifference(
              "`top pods -A`", refused("metrics not available").and(line("--all-namespaces"))),
          new KnownDifference(
              "`--all` or `-l` with names",
              refused("specify either names").and(line("--all|--selector"))),
          new KnownDifference(
              "notices on stderr",
              output("^cp|^label .*--output=")
                  .and(result ->
                      result
                          .kubectl()
                          .out()
                          .matches("(?s)(Defaulted container|(.*\\n)?label \\S+ not found).*"))),
          new KnownDifference(
              "An empty file cancels",
              line("^edit .*sed -i d ")
                  .and(OutcomeComparison::ctlChangedNothing)
                  .and(OutcomeComparison::sameObjects)),
          new KnownDifference(
              "`edit` of several objects", refused("specify one object").and(line("^edit"))),
          new KnownDifference("`delete -A` with", refused("--all-namespaces needs")),
          new KnownDifference("`auth can-i --list`", output("^auth can-i .*--list")),
          new KnownDifference(
              "`label` prints", output("^label").and(KnownDifference::differsOnlyInLabelOutcome)),
          new KnownDifference(
              "`patch` and `taint` mark",
              output("^(patch|taint)")
                  .and(result ->
                      result
                          .ctl()
                          .out()
                          .replaceAll(" \\((server )?dry run\\)", "")
                          .equals(result.kubectl().out()))),
          new KnownDifference("`describe` prints", output("^describe")),
          new KnownDifference(
              "`delete -o`",
              output(DELETE_FORMAT)
                  .or(line(DELETE_FORMAT).and(line("--dry-run")).and(refused("not found")))),
          new KnownDifference(
              "print the object after the change",
              output(
                  "^(scale|rollout undo|apply .*--dry-run).*--output=(?i)(json|yaml)|^apply"
                      + " .*--output=(?i)(json|yaml).* --dry-run")),
          new KnownDifference(
              "`rollout history --revision`", output("^rollout history .*--revision=[1-9]")),
          new KnownDifference(
              "A client dry run of `rollout undo`",
              line("^rollout undo .*--dry-run(=client|=true)? ")
                  .and(result -> result.ctlChangedNothing() && result.sameObjects())),
          new KnownDifference(
              "`--current-replicas` in a client dry run",
              line("--current-replicas")
                  .and(line("--dry-run(=client|=true)? "))
                  .and(OutcomeComparison::ctlChangedNothing)
                  .and(OutcomeComparison::sameObjects)),
          new KnownDifference(
              "skipped rollback",
              output("^rollout undo")
                  .and(result -> result.kubectl().out().contains("matches revision 0"))),
          new KnownDifference("`custom-columns` prints", output("custom-columns=L:")),
          new KnownDifference(
              "`logs --since` without a pod",
              accepted("required argument for the logs").and(line("--since"))),
          new KnownDifference("`expose` of several objects", KnownDifference::exposesSeveral),
          new KnownDifference("`events -o name`", output("^events .*--output=name")),
          new KnownDifference(
              "whenever the object stays the same", KnownDifference::findsObjectUnchanged),
          new KnownDifference("`--from-env-file`", accepted("from-env-file cannot be combined")),
          new KnownDifference("also take `--dry-run`", accepted("unknown flag: --dry-run")),
          new KnownDifference(
              "`--sort-by` also",
              accepted("couldn't find any field")
                  .or(output("^get .*--sort-by").and(KnownDifference::differsOnlyInOrder))),
          new KnownDifference("`wait -A`", accepted("does not match the namespace \"\"")),
          new KnownDifference(
              "leaves the fields of a client-side apply",
              line("^apply .*--field-manager")
                  .and(line("--server-side"))
                  .and(KnownDifference::keepsClientSideFields)),
          new KnownDifference("--field-manager` without", refused("needs --server-side")));

  static Optional<KnownDifference> explaining(OutcomeComparison result) {
    return ALL.stream().filter(known -> known.explains.test(result)).findFirst();
  }

  private static Predicate<OutcomeComparison> line(String pattern) {
    return result -> result.line().has(pattern);
  }

  /** Only standard output differs, for a line that contains the pattern. */
  private static Predicate<OutcomeComparison> output(String pattern) {
    return line(pattern).and(result -> result.sameCode() && result.sameObjects());
  }

  /** ctl fails with this error, and changes nothing. */
  private static Predicate<OutcomeComparison> refused(String error) {
    return result -> fails(result.ctl(), error) && result.ctlChangedNothing();
  }

  /** kubectl fails with this error, and ctl deletes nothing. */
  private static Predicate<OutcomeComparison> accepted(String error) {
    return result -> fails(result.kubectl(), error) && deletesNoMore(result);
  }

  /** Whatever ctl has deleted, kubectl has deleted too. */
  private static boolean deletesNoMore(OutcomeComparison result) {
    Set<String> expected = new TreeSet<>(remaining(result.before()));
    expected.retainAll(remaining(result.kubectl().objects()));
    return remaining(result.ctl().objects()).containsAll(expected);
  }

  private static List<String> remaining(Map<String, JsonObject> objects) {
    return objects.keySet().stream()
        .filter(path -> objects.get(path).at("metadata", "deletionTimestamp") == null)
        .toList();
  }

  private static boolean differsOnlyInOrder(OutcomeComparison result) {
    Function<ComparedCluster.Outcome, List<Integer>> characters =
        outcome -> result.output(outcome).chars().sorted().boxed().toList();
    return characters.apply(result.ctl()).equals(characters.apply(result.kubectl()));
  }

  private static boolean differsOnlyInLabelOutcome(OutcomeComparison result) {
    String outcome = " ((not |un)?labeled|modified)|(?m)^label .* not found.\n";
    return result
        .ctl()
        .out()
        .replaceAll(outcome, "")
        .equals(result.kubectl().out().replaceAll(outcome, ""));
  }

  /** Only objects of which kubectl has removed the last applied configuration may differ. */
  private static boolean keepsClientSideFields(OutcomeComparison result) {
    Map<String, JsonObject> expected = result.kubectl().objects();
    Map<String, JsonObject> actual = result.ctl().objects();
    Predicate<JsonObject> isApplied =
        object -> object.at("metadata", "annotations", LastAppliedAnnotation.KEY) != null;
    return result.sameCode()
        && actual.keySet().equals(expected.keySet())
        && actual.keySet().stream()
            .filter(path -> !isApplied.test(actual.get(path)) || isApplied.test(expected.get(path)))
            .allMatch(path ->
                OutcomeComparison.canonical(actual.get(path), false)
                    .equals(OutcomeComparison.canonical(expected.get(path), false)))
        && !result.sameObjects();
  }

  private static boolean exposesSeveral(OutcomeComparison result) {
    String objects =
        result.line().words().stream()
            .filter(word -> !word.startsWith("--"))
            .collect(Collectors.joining("|"));
    return result.line().verb().equals("expose")
        && objects.matches(".*\\|.*\\|.*|.*/.*/.*|[^|]*,.*")
        && deletesNoMore(result);
  }

  private static boolean findsObjectUnchanged(OutcomeComparison result) {
    return output("^apply").test(result)
        && result
            .ctl()
            .out()
            .replace(" unchanged", " configured")
            .equals(result.kubectl().out().replace(" unchanged", " configured"))
        && result.ctl().out().split(" unchanged", -1).length
            > result.kubectl().out().split(" unchanged", -1).length;
  }

  private static boolean fails(ComparedCluster.Outcome outcome, String error) {
    return outcome.code() != 0 && Pattern.compile(error).matcher(outcome.err()).find();
  }

  private static boolean lacksOnlyNamespace(OutcomeComparison result) {
    String expected = result.output(result.kubectl()).replaceAll(" from \\S+ namespace", "");
    return output("^delete").test(result) && result.output(result.ctl()).equals(expected);
  }
}
