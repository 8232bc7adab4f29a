package kontiki.orchestrator.cli.problems.checks;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the RoleBinding or rule that comes closest to allowing a forbidden request. */
record PermissionDiagnoser(SnapshotIndex index, ObjectName account) {
  private static final List<String> FIELDS = List.of("verbs", "apiGroups", "resources");
  private static final int MAX_BINDINGS = 64;

  /** An empty namespace means the cluster scope. */
  Optional<Diagnosis> explain(String verb, String resource, String group, String namespace) {
    Map<String, String> request = Map.of("verbs", verb, "apiGroups", group, "resources", resource);
    return index.ofKind("RoleBinding").stream()
        .filter(one -> List.of(namespace, account.namespace()).contains(one.namespace()))
        .limit(MAX_BINDINGS)
        .flatMap(binding -> compare(binding, request, namespace))
        .min(Comparator.comparingInt(Candidate::distance))
        .map(one ->
            new Diagnosis(
                account.title() + " may not " + verb + " " + resource + ": " + one.summary(),
                one.nextStep()));
  }

  /**
   * Describes the namespace's grants, for a log that says neither what was forbidden nor by whom.
   */
  Optional<Diagnosis> explainUnknownRequest() {
    return index.inNamespace("RoleBinding", account.namespace()).stream()
        .limit(MAX_BINDINGS)
        .filter(one ->
            subjects(one).stream().anyMatch(subject -> subject.type().equals(account.type())))
        .max(Comparator.comparing(one -> subjects(one).contains(account)))
        .map(binding -> {
          String prefix = "it gets 403 Forbidden; if that is from the API server, ";
          String grants = binding.reference().title() + " grants " + role(binding).title();
          return subjects(binding).contains(account)
              ? new Diagnosis(
                  prefix
                      + account.title()
                      + " needs more than "
                      + role(binding).title()
                      + " allows",
                  "add the verb, the resource or a subresource such as pods/log to the role")
              : new Diagnosis(
                  prefix
                      + "the pod runs as "
                      + account.title()
                      + ", but "
                      + grants
                      + " to "
                      + subjects(binding).getFirst().title(),
                  "correct the pod's serviceAccountName, or the binding's subjects");
        });
  }

  private static ObjectName role(ObjectView binding) {
    return binding.sibling(binding.text("roleRef", "kind"), binding.text("roleRef", "name"));
  }

  private static List<ObjectName> subjects(ObjectView binding) {
    return binding.list("subjects").stream()
        .map(one ->
            new ObjectName(
                one.text("kind"), one.textOr("namespace", binding.namespace()), one.text("name")))
        .toList();
  }

  private record Candidate(int distance, String summary, String nextStep) {}

  private Stream<Candidate> compare(
      ObjectView binding, Map<String, String> request, String namespace) {
    ObjectName role = role(binding);
    List<ObjectName> subjects = subjects(binding);
    boolean bound = subjects.contains(account);
    String grants = binding.reference().title() + " grants " + role.title();
    if (bound && !binding.namespace().equals(namespace)) {
      return Stream.of(
          new Candidate(
              5,
              grants
                  + " only in namespace "
                  + binding.namespace()
                  + ", but the request is for "
                  + (namespace.isEmpty() ? "the whole cluster" : "namespace " + namespace),
              namespace.isEmpty()
                  ? "use a ClusterRole and a ClusterRoleBinding, or limit the application to its"
                      + " namespace"
                  : "add a Role and a RoleBinding in that namespace"));
    }
    Stream.Builder<Candidate> found = Stream.builder();
    for (ObjectView rule : index.find(role).list("rules")) {
      List<String> wrong =
          FIELDS.stream()
              .filter(field ->
                  rule.json().strings(field).stream()
                      .noneMatch(one -> one.equals("*") || one.equals(request.get(field))))
              .toList();
      if (bound && wrong.size() == 1) {
        String field = wrong.getFirst();
        found.add(
            new Candidate(
                1 + FIELDS.indexOf(field),
                "the closest rule of %s has the %s \"%s\", but not \"%s\""
                    .formatted(
                        role.title(),
                        field,
                        String.join("\", \"", rule.json().strings(field)),
                        request.get(field)),
                "add that to the rule's " + field));
      } else if (bound && wrong.isEmpty() && rule.json().has("resourceNames")) {
        found.add(
            new Candidate(
                0,
                role.title()
                    + " allows that only for the resourceNames "
                    + String.join(", ", rule.json().strings("resourceNames")),
                "add the name, or remove resourceNames"));
      } else if (!bound && wrong.isEmpty() && !subjects.isEmpty()) {
        ObjectName other = subjects.getFirst();
        found.add(
            new Candidate(
                4,
                grants
                    + " to "
                    + other.title()
                    + (other.namespace().equals(account.namespace())
                        ? ""
                        : " of namespace " + other.namespace())
                    + " instead",
                "correct the pod's serviceAccountName, or the binding's subjects"));
      }
    }
    return found.build();
  }
}
