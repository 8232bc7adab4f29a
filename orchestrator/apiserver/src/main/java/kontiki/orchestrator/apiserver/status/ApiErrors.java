package kontiki.orchestrator.apiserver.status;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.apiserver.storage.UnreadableValue;

/**
 * Creates Kubernetes API errors with the codes, reasons and messages that clients expect (see
 * {@code k8s.io/apimachinery/pkg/api/errors}). Each method returns an exception for the caller to
 * throw.
 */
public final class ApiErrors {
  /**
   * The details key in which {@link #expiredContinue} carries its token. The token is sent in the
   * Status metadata.
   */
  public static final String CONTINUE = "continue";

  /** As in kube-apiserver. */
  private static final int MAX_UNREADABLE_CAUSES = 100;

  private static final int MAX_INVALID_CAUSES = 1_000;

  private static final String RAISE_HEAP =
      "run 'kontiki up --jvm-options control-plane=-XmxSIZE' on its host, which restarts it with a"
          + " larger heap (if you start it yourself, set KONTIKI_JVM_OPTIONS=-XmxSIZE)";

  private ApiErrors() {}

  /** Returns a name for messages: {@code deployments.apps}, or {@code pods} for the core group. */
  public static String qualified(String group, String resource) {
    return group.isEmpty() ? resource : resource + "." + group;
  }

  /** Returns the details of a Status, which identify an object. */
  public static JsonObject details(String name, String group, String kind) {
    JsonObject details = new JsonObject();
    details.putUnlessEmpty("name", name);
    details.putUnlessEmpty("group", group);
    details.putUnlessEmpty("kind", kind);
    return details;
  }

  public static StatusException notFound(String group, String resource, String name) {
    return new StatusException(
        404,
        "NotFound",
        qualified(group, resource) + " \"" + name + "\" not found",
        details(name, group, resource));
  }

  /** No handler serves the path. */
  public static StatusException noSuchPath() {
    return new StatusException(404, "NotFound", "the server could not find the requested resource");
  }

  public static StatusException alreadyExists(String group, String resource, String name) {
    return new StatusException(
        409,
        "AlreadyExists",
        qualified(group, resource) + " \"" + name + "\" already exists",
        details(name, group, resource));
  }

  public static StatusException generateNameConflict(String group, String resource, String name) {
    JsonObject details = details(name, group, resource).put("retryAfterSeconds", 1L);
    return new StatusException(
        409,
        "AlreadyExists",
        qualified(group, resource)
            + " \""
            + name
            + "\" already exists, the server was not able to generate a unique name for the object",
        details);
  }

  public static StatusException conflict(
      String group, String resource, String name, String message) {
    return new StatusException(
        409,
        "Conflict",
        "Operation cannot be fulfilled on %s \"%s\": %s"
            .formatted(qualified(group, resource), name, message),
        details(name, group, resource));
  }

  /** The object was modified since the client read it. */
  public static StatusException modified(String group, String resource, String name) {
    return conflict(
        group,
        resource,
        name,
        "the object has been modified; please apply your changes to the latest version and try"
            + " again");
  }

  /** Lists only the first errors, because those of a small request can take many megabytes. */
  public static StatusException invalid(
      String group, String kind, String name, List<FieldError> all) {
    List<FieldError> errors = all.subList(0, Math.min(all.size(), MAX_INVALID_CAUSES));
    int omitted = all.size() - errors.size();
    JsonArray causes = new JsonArray(errors.size());
    for (FieldError error : errors) {
      causes.append(
          JsonObject.of(
              "reason", error.type().reason(),
              "message", error.message(),
              "field", error.field()));
    }
    return new StatusException(
        422,
        "Invalid",
        qualified(group, kind)
            + " \""
            + name
            + "\" is invalid: "
            + FieldError.all(errors)
            + (omitted > 0 ? " (and " + omitted + " more)" : ""),
        details(name, group, kind).put("causes", causes));
  }

  /** The list or watch parameters conflict. */
  public static StatusException invalidListOptions(String forbidden) {
    return invalidListOptions(FieldError.forbidden("resourceVersionMatch", forbidden));
  }

  public static StatusException invalidListOptions(FieldError error) {
    return invalid("meta.k8s.io", "ListOptions", "", List.of(error));
  }

  public static StatusException badRequest(String message) {
    return new StatusException(400, "BadRequest", message);
  }

  public static StatusException forbidden(
      String group, String resource, String name, String message) {
    String subject = qualified(group, resource) + (name.isEmpty() ? "" : " \"" + name + "\"");
    return new StatusException(
        403, "Forbidden", subject + " is forbidden: " + message, details(name, group, resource));
  }

  /** Access to a non-resource URL is forbidden. */
  public static StatusException forbiddenPath(String message) {
    return new StatusException(403, "Forbidden", "forbidden: " + message);
  }

  public static StatusException unauthorized() {
    return new StatusException(401, "Unauthorized", "Unauthorized");
  }

  public static StatusException methodNotAllowed() {
    return new StatusException(
        405, "MethodNotAllowed", "the server does not allow this method on the requested resource");
  }

  public static StatusException notAcceptable(String accepted) {
    return new StatusException(
        406, "NotAcceptable", "only the following media types are accepted: " + accepted);
  }

  public static StatusException unsupportedMediaType(String accepted) {
    return new StatusException(
        415,
        "UnsupportedMediaType",
        "the body of the request was in an unknown format - accepted media types include: "
            + accepted);
  }

  public static StatusException tooLarge(long limitBytes) {
    return tooLarge("limit is " + limitBytes);
  }

  public static StatusException tooLarge(String reason) {
    return new StatusException(413, "RequestEntityTooLarge", "Request entity too large: " + reason);
  }

  /** The client took too long to send its request. */
  public static StatusException timeout() {
    return new StatusException(
        504, "Timeout", "Timeout: request did not complete within the allotted timeout");
  }

  /** The requested resource version is too old. */
  public static StatusException expired(String message) {
    return new StatusException(410, "Expired", message);
  }

  /** A list asks for a revision that is older than its namespace. */
  public static StatusException beforeNamespace(String namespace) {
    return listTooOld(
        "BeforeNamespaceCreation", "the namespace \"%s\" did not exist yet.".formatted(namespace));
  }

  /** A list asks for Secrets at a revision that needs the verb {@code history}. */
  public static StatusException secretHistory() {
    return listTooOld(
        "SecretHistory",
        "reading Secrets from more than a few minutes ago needs the ClusterRole"
            + " kontiki:secret-history.");
  }

  private static StatusException listTooOld(String reason, String explanation) {
    String message = "The resourceVersion for the provided list is too old: " + explanation;
    JsonObject cause = JsonObject.of("reason", reason, "message", message);
    return new StatusException(
        410, "Expired", message, JsonObject.of("causes", JsonArray.of(cause)));
  }

  /** The continue token has expired. The error carries a fresh one for a newer revision. */
  public static StatusException expiredContinue(String freshToken) {
    return new StatusException(
        410,
        "Expired",
        "The provided continue parameter is too old to display a consistent list result. You can"
            + " start a new list without the continue parameter, or use the continue token in this"
            + " response to retrieve the remainder of the results. Continuing with the provided"
            + " token results in an inconsistent list - objects that were created, modified, or"
            + " deleted between the time the first chunk was returned and now may show up in the"
            + " list.",
        JsonObject.of(CONTINUE, freshToken));
  }

  /** The requested resource version is newer than the datastore's. */
  public static StatusException revisionTooLarge(long requested, long current) {
    JsonObject cause =
        JsonObject.of("reason", "ResourceVersionTooLarge", "message", "Too large resource version");
    return new StatusException(
        504,
        "Timeout",
        "Too large resource version: " + requested + ", current: " + current,
        JsonObject.of("causes", JsonArray.of(cause), "retryAfterSeconds", 1L));
  }

  public static StatusException tooManyRequests(String message, long retryAfterSeconds) {
    return new StatusException(
        429, "TooManyRequests", message, JsonObject.of("retryAfterSeconds", retryAfterSeconds));
  }

  public static StatusException unavailable(String message) {
    return new StatusException(503, "ServiceUnavailable", message);
  }

  /** A list or watch includes objects that cannot be decrypted or decoded. */
  public static StatusException storeReadError(
      String group, String resource, List<UnreadableValue> values) {
    JsonArray causes = new JsonArray();
    List<UnreadableValue> named = values.subList(0, Math.min(values.size(), MAX_UNREADABLE_CAUSES));
    for (UnreadableValue value : named) {
      causes.append(
          JsonObject.of(
              "reason",
              "UnexpectedServerResponse",
              "message",
              value.message(),
              "field",
              value.key()));
    }
    if (named.size() == MAX_UNREADABLE_CAUSES) {
      causes.append(
          JsonObject.of(
              "reason", "FieldValueTooMany", "message", "too many errors, the list is truncated"));
    }
    String message =
        "failed to read one or more %s from the storage: %s%s"
            .formatted(
                qualified(group, resource),
                named.getFirst().message(),
                named.size() > 1 ? " (and " + (named.size() - 1) + " more)" : "");
    return new StatusException(
        500, "StoreReadError", message, details("list", group, resource).put("causes", causes));
  }

  /** A backend sent a response that cannot be forwarded. */
  public static StatusException badGateway(String message) {
    return new StatusException(502, "InternalError", message);
  }

  /** A write would add to objects that fill their part of the heap. Retrying does not help. */
  public static StatusException insufficientMemory(long usedBytes, long limitBytes) {
    return new StatusException(
        507,
        "InsufficientStorage",
        "the API server has no memory for more or larger objects: they use %d of %d MB; delete objects, or %s"
            .formatted(usedBytes >> 20, limitBytes >> 20, RAISE_HEAP));
  }

  /** A write would add to Events that fill their part of the heap. */
  public static StatusException tooManyEvents(long limitBytes) {
    return new StatusException(
        507,
        "InsufficientStorage",
        "the API server has no memory for more events: they use all of their %d MB; wait until they expire, or %s"
            .formatted(limitBytes >> 20, RAISE_HEAP));
  }

  /** One request would need more than its part of the heap. */
  public static StatusException requestExceedsMemory(long neededBytes, long limitBytes) {
    return tooLarge(
        "it needs about %d MB of the API server's memory, and one request may use %d MB; send fewer fields, or %s"
            .formatted(Math.ceilDiv(neededBytes, 1 << 20), limitBytes >> 20, RAISE_HEAP));
  }

  /** A list or a read of a large object found no memory in time. */
  public static StatusException tooManyReads() {
    return tooManyRequests(
        "the API server's memory for responses is in use by other reads, please try again later",
        1);
  }

  public static StatusException tooManyWatches() {
    return tooManyRequests(
        "the API server has no memory for more watches and streams of this user; close some, or "
            + RAISE_HEAP,
        1);
  }

  /** Status 500 without a reason, which Kubernetes also returns for some invalid requests. */
  public static StatusException unclassified(String message) {
    return new StatusException(500, "", message);
  }

  public static StatusException internal(String message) {
    JsonObject cause = JsonObject.of("message", message);
    return new StatusException(
        500,
        "InternalError",
        "Internal error occurred: " + message,
        JsonObject.of("causes", JsonArray.of(cause)));
  }
}
