package kontiki.orchestrator.cli.problems.checks;

import kontiki.orchestrator.api.tree.JsonObject;

/**
 * A stored object that an API server cannot decrypt or decode.
 *
 * @param item an item of the response at {@link #PATH}
 */
public record UnreadableObjectProblem(JsonObject item) {
  public static final String PATH = "/control-plane/unreadable-objects";

  /** The kind that stands for such an object in a snapshot, so that no other check examines it. */
  static final String KIND = "UnreadableObject";

  public String cause() {
    return "the API server cannot read %s, so lists that include it fail: %s"
        .formatted(item.string("key", ""), item.string("reason", ""));
  }

  public String nextStep() {
    String deletion =
        ("run \"kontiki ctl delete --raw"
                + " '%s?ignoreStoreReadErrorWithClusterBreakingPotential=true'\", which deletes it"
                + " without admission or finalizers")
            .formatted(item.string("path", ""));
    return Boolean.TRUE.equals(item.get("undecryptable"))
        ? "restore its encryption key; only if that is lost, " + deletion
        : deletion;
  }

  public JsonObject toSnapshotObject() {
    JsonObject metadata =
        JsonObject.of("namespace", item.string("namespace", ""), "name", item.string("key", ""));
    return JsonObject.of("kind", KIND, "metadata", metadata, "item", item);
  }

  static Problem toProblem(ObjectView snapshotObject) {
    JsonObject item = snapshotObject.json().objectOrEmpty("item");
    var unreadable = new UnreadableObjectProblem(item);
    String type = ObjectName.typeOf(item.string("apiVersion", ""), item.string("kind", ""));
    var name = new ObjectName(type, item.string("namespace", ""), item.string("name", ""));
    return new Problem(
        "KontikiObjectUnreadable",
        Problem.Severity.CRITICAL,
        name,
        name,
        "",
        unreadable.cause(),
        null,
        null,
        null,
        new Diagnosis(unreadable.cause(), unreadable.nextStep()));
  }
}
