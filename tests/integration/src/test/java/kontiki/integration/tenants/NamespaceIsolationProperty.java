package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.TestClient.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A seeded property test that one namespace cannot hurt another through a planner.
 *
 * <p>The namespace {@link #BYSTANDER} has its {@link #examples}, unchanged and older. Those of
 * {@link #TENANT} are changed at random, step by step. After each change that the real API server
 * accepts, {@link #plan} runs on all objects. It may not throw, allocate more than {@link
 * #memoryBudgetBytes}, or return another result for the bystander.
 *
 * <p>{@code -Dseed=N} picks the seed. {@code -Disolation.seconds=N} runs fresh seeds for that long.
 */
abstract class NamespaceIsolationProperty {
  static final String TENANT = "tenant";
  static final String BYSTANDER = "bystander";

  /** On average, the tenant starts again from its examples after this many changes. */
  private static final int CHANGES_PER_RESET = 25;

  private static final int MAX_PRINTED_CHARACTERS = 6000;

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /**
   * YAML documents with valid objects of one namespace; {@code metadata.namespace} is filled in.
   * Use as many fields as possible, since they are changed more often than absent ones are added.
   * Give the two namespaces different host names and ClusterIPs (in 10.96.0.0/16). A {@code status}
   * and a {@code metadata.uid} reach the planner as they are written here.
   */
  abstract String examples(String namespace);

  /**
   * Runs the planner, and any check of its whole output, such as {@code nft --check}.
   *
   * @return what it decided for {@link #BYSTANDER}, as a value with a meaningful {@code equals}
   */
  abstract Object plan(Snapshot objects) throws Exception;

  /** YAML documents with objects that no tenant can change: CRDs, Nodes, classes. */
  String clusterObjects() {
    return "";
  }

  /** More texts to try as values and as map keys, such as annotations and enum values. */
  List<String> words() {
    return List.of();
  }

  /** Returns the maximum that one call of {@link #plan} may allocate, including garbage. */
  long memoryBudgetBytes() {
    return 128L << 20;
  }

  /** Returns the number of changes that one seed tries. */
  int attempts() {
    return 250;
  }

  /** All objects of the cluster, as the API server returned them. */
  record Snapshot(List<JsonObject> all) {
    List<JsonObject> ofKind(String kind) {
      return all.stream().filter(object -> kind.equals(object.string("kind"))).toList();
    }

    /** Returns the objects of the kind that has this class's name, decoded as an informer would. */
    <T> List<T> of(Class<T> model) {
      return ofKind(model.getSimpleName()).stream()
          .map(object -> kontiki.orchestrator.client.Json.read(Json.write(object), model))
          .toList();
    }
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  final void noAcceptedObjectHurtsAnotherNamespace(@TempDir Path directory) throws Exception {
    long seconds = Long.getLong("isolation.seconds", 0);
    long seed = Long.getLong("seed", seconds == 0 ? 1 : new Random().nextLong(1L << 40));
    long deadline = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    try (AdmissionTestServer api = new AdmissionTestServer(directory, TENANT, BYSTANDER)) {
      List<JsonObject> fixed = new ArrayList<>();
      for (JsonObject object : AdmissionTestServer.parse(clusterObjects())) {
        fixed.add(asPlanned(object, api.create(object)));
      }
      for (JsonObject object : examplesIn(BYSTANDER)) {
        fixed.add(asPlanned(object, api.create(object)));
      }
      long first = seed;
      long accepted = 0;
      do {
        accepted += run(api, fixed, seed++);
      } while (System.nanoTime() - deadline < 0);
      System.out.printf(
          "%s: seeds %d to %d, %d accepted changes%n",
          getClass().getSimpleName(), first, seed - 1, accepted);
    }
  }

  /** Returns how many changes the API server accepted. */
  private int run(AdmissionTestServer api, List<JsonObject> fixed, long seed) throws Exception {
    List<JsonObject> examples = examplesIn(TENANT);
    List<JsonObject> initial = new ArrayList<>();
    for (JsonObject example : examples) {
      initial.add(asPlanned(example, api.tryCreate(example).ok()));
    }
    Object expected = plan(snapshot(fixed, initial));
    assertThat(String.valueOf(expected))
        .as("the other namespace's result")
        .isNotIn("null", "", "[]", "{}");
    Random random = new Random(seed);
    ObjectMutator mutations = new ObjectMutator(random, vocabulary());
    List<JsonObject> sent = new ArrayList<>(examples);
    List<JsonObject> stored = new ArrayList<>(initial);
    int accepted = 0;
    for (int attempt = 0; attempt < attempts(); attempt++) {
      if (random.nextInt(CHANGES_PER_RESET) == 0) {
        sent = new ArrayList<>(examples);
        stored = new ArrayList<>(initial);
      }
      int index = random.nextInt(sent.size());
      JsonObject changed = mutations.of(sent.get(index));
      Response response = api.tryCreate(changed);
      String context =
          "-Dseed=%d, attempt %d, after the change of %s"
              .formatted(seed, attempt, shorten(changed));
      assertThat(response.code()).as("%s: %s", context, shorten(response.body())).isLessThan(500);
      if (response.code() == 201) {
        sent.set(index, changed);
        stored.set(index, asPlanned(changed, response.body()));
        check(snapshot(fixed, stored), expected, context);
        accepted++;
      }
    }
    assertThat(accepted).as("accepted changes with -Dseed=%d", seed).isGreaterThan(attempts() / 10);
    return accepted;
  }

  private void check(Snapshot objects, Object expected, String context) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    Object result;
    try {
      result = plan(objects);
    } catch (Exception | AssertionError | StackOverflowError failure) {
      throw new AssertionError("the planner failed with " + context, failure);
    }
    assertThat(THREADS.getCurrentThreadAllocatedBytes() - before)
        .as("allocated bytes with %s", context)
        .isLessThanOrEqualTo(memoryBudgetBytes());
    assertThat(result).as("the other namespace's result with %s", context).isEqualTo(expected);
  }

  private static Snapshot snapshot(List<JsonObject> fixed, List<JsonObject> tenants) {
    return new Snapshot(
        Stream.concat(tenants.stream(), fixed.stream()).map(JsonObject::deepCopy).toList());
  }

  private List<JsonObject> examplesIn(String namespace) {
    List<JsonObject> examples = AdmissionTestServer.parse(examples(namespace));
    examples.forEach(object -> object.ensureObject("metadata").put("namespace", namespace));
    return examples;
  }

  /** Adds the example's status, and a UID and an age that are the same in every run. */
  private static JsonObject asPlanned(JsonObject example, JsonObject response) {
    JsonObject metadata = response.ensureObject("metadata");
    String namespace = metadata.string("namespace", "");
    String identity = namespace + "/" + response.string("kind") + "/" + metadata.string("name");
    String uid = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)).toString();
    metadata
        .put("uid", example.object("metadata").string("uid", uid))
        .put("resourceVersion", "1")
        .put(
            "creationTimestamp",
            namespace.equals(TENANT) ? "2026-01-02T00:00:00Z" : "2026-01-01T00:00:00Z")
        .remove("managedFields");
    return example.has("status") ? response.put("status", example.get("status")) : response;
  }

  /**
   * Returns the subclass's words and every short string in the examples, including the bystander's.
   */
  private List<String> vocabulary() {
    Set<String> texts = new TreeSet<>(words());
    examplesIn(BYSTANDER).forEach(object -> collectTexts(object, texts));
    examplesIn(TENANT).forEach(object -> collectTexts(object, texts));
    return List.copyOf(texts);
  }

  private static void collectTexts(Object value, Set<String> texts) {
    if (value instanceof JsonObject object) {
      object.forEach((key, inner) -> collectTexts(inner, texts));
    } else if (value instanceof JsonArray list) {
      list.forEach(item -> collectTexts(item, texts));
    } else if (value instanceof String text && text.length() < 100) {
      texts.add(text);
    }
  }

  private static String shorten(JsonObject object) {
    String text = object.toString();
    return text.length() > MAX_PRINTED_CHARACTERS
        ? text.substring(0, MAX_PRINTED_CHARACTERS) + "..."
        : text;
  }
}
