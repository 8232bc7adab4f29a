package kontiki.node.setup.maintenance.backup.restore;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Sha256;

/**
 * What the copy of a namespace lacks until it is started, or until the operator allows it. It is
 * stored in Secrets of the copy, so it is encrypted, saved and deleted with the copy. An
 * administrator creates these objects later, and the copy's users can write Secrets, so the
 * Namespace has their digest. Pure.
 *
 * @param entries in the order in which they are written
 * @param dependents the names and owners of all objects that have owners
 */
record HeldObjects(List<Entry> entries, List<Stored> dependents) {
  /** The annotation of a copy's Namespace with the name of the original. */
  static final String COPY_OF = "backup.kontiki.io/copy-of";

  /** The annotation of a copy's Namespace with the number of the Secrets, and their digest. */
  static final String DIGEST = "backup.kontiki.io/held-objects";

  /** The annotation of a copy's Namespace with the permissions that have been carried out. */
  static final String ALLOWED = "backup.kontiki.io/allowed";

  /** The permission that starting a copy implies. */
  static final String WORKLOADS = "workloads";

  static final String NETWORK = "network";
  static final String ALL = "all";
  static final String SECRET_TYPE = "backup.kontiki.io/held-objects";
  static final HeldObjects NONE = new HeldObjects(List.of(), List.of());

  private static final String SECRET_PREFIX = "kontiki-copy-";
  private static final int SECRET_BYTES = 512 << 10;

  /**
   * An object to create, or fields to add to one.
   *
   * @param permission {@link #WORKLOADS}, or the RESOURCE/NAME that the operator must allow
   * @param reason why that is needed, for the operator
   * @param isPatch whether the object is a merge patch, with the kind and the name of its target
   */
  record Entry(String permission, String reason, Stored stored, boolean isPatch) {
    boolean isAllowedBy(Set<String> permissions) {
      return permissions.contains(ALL)
          || permissions.contains(permission)
          || permissions.contains(resource())
          || (permissions.contains(NETWORK) && resource().equals(CopyRules.POLICIES));
    }

    /** Returns the permission for all objects of this kind. */
    String resource() {
      return permission.split("/", 2)[0];
    }
  }

  /** The stored form: the Secrets, and the value of the annotation {@link #DIGEST}. */
  record Encoded(List<Stored> secrets, String digest) {}

  /** Returns the permissions that have been carried out in a copy. */
  static Set<String> allowed(JsonObject namespace) {
    return Set.copyOf(namespace.stringOrEmpty("metadata", "annotations", ALLOWED).lines().toList());
  }

  /** Returns the entries that these permissions do not cover. */
  List<Entry> remaining(Set<String> permissions) {
    return entries.stream().filter(entry -> !entry.isAllowedBy(permissions)).toList();
  }

  Encoded encode(String namespace) throws IOException {
    JsonObject all = new JsonObject();
    for (Entry entry : entries) {
      all.ensureList("entries")
          .add(
              toJson(entry.stored())
                  .put("permission", entry.permission())
                  .put("reason", entry.reason())
                  .put("isPatch", entry.isPatch()));
    }
    all.put("dependents", JsonArray.copyOf(dependents.stream().map(HeldObjects::toJson).toList()));
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(compressed)) {
      out.write(Json.write(all));
    }
    byte[] bytes = compressed.toByteArray();
    String digest = Sha256.hex(bytes);
    List<Stored> secrets = new ArrayList<>();
    for (int start = 0; start < bytes.length; start += SECRET_BYTES) {
      byte[] part = Arrays.copyOfRange(bytes, start, Math.min(bytes.length, start + SECRET_BYTES));
      String name = secretName(digest, secrets.size());
      JsonObject secret =
          JsonObject.of("apiVersion", "v1", "kind", "Secret", "type", SECRET_TYPE)
              .put("metadata", JsonObject.of("name", name, "namespace", namespace))
              .put("immutable", true)
              .put("data", JsonObject.of("part", Base64.getEncoder().encodeToString(part)));
      secrets.add(new Stored("secrets", secret));
    }
    return new Encoded(secrets, secrets.size() + " " + digest);
  }

  private static String secretName(String digest, int index) {
    return SECRET_PREFIX + digest.substring(0, 8) + "-" + index;
  }

  /**
   * Reads what a copy holds back. Throws if that is missing or was changed.
   *
   * @param secrets finds a Secret of the copy by its name
   */
  static HeldObjects decode(JsonObject namespace, Function<String, Optional<JsonObject>> secrets)
      throws IOException {
    if (allowed(namespace).contains(ALL)) {
      return NONE;
    }
    String name = namespace.stringOrEmpty("metadata", "name");
    String annotation = namespace.stringOrEmpty("metadata", "annotations", DIGEST);
    if (!annotation.matches("\\d{1,4} [0-9a-f]{64}")) {
      throw new IOException(
          "the restore of the copy %s is not finished: run it again".formatted(name));
    }
    String[] words = annotation.split(" ", 2);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int i = 0; i < Integer.parseInt(words[0]); i++) {
      JsonObject secret = secrets.apply(secretName(words[1], i)).orElseGet(JsonObject::new);
      bytes.writeBytes(Base64.getMimeDecoder().decode(secret.stringOrEmpty("data", "part")));
    }
    if (!Sha256.hex(bytes.toByteArray()).equals(words[1])) {
      throw new IOException(
          ("the Secrets %s* with the stopped workloads of the copy %s were changed or deleted:"
                  + " make a new copy of the original")
              .formatted(SECRET_PREFIX, name));
    }
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
      JsonObject all = Json.parseObject(in.readAllBytes(), JsonLimits.TRUSTED);
      return new HeldObjects(
          all.objects("entries").stream()
              .map(entry ->
                  new Entry(
                      entry.string("permission", ""),
                      entry.string("reason", ""),
                      fromJson(entry),
                      entry.bool("isPatch")))
              .toList(),
          all.objects("dependents").stream().map(HeldObjects::fromJson).toList());
    }
  }

  private static JsonObject toJson(Stored stored) {
    return JsonObject.of("resource", stored.resource(), "object", stored.object());
  }

  private static Stored fromJson(JsonObject json) {
    return new Stored(json.string("resource", ""), json.objectOrEmpty("object"));
  }
}
