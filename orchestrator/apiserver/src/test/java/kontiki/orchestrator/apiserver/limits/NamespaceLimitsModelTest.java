package kontiki.orchestrator.apiserver.limits;

import static kontiki.orchestrator.apiserver.limits.LimitedWritePath.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.limits.LimitedWritePath.Result;
import kontiki.orchestrator.apiserver.limits.NamespaceLimits.Capacity;
import kontiki.orchestrator.apiserver.registry.DeleteOptions;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tenants write ConfigMaps through two API servers, while modes and quotas change and the servers
 * restart. The model knows only the length of each text, and a list of each server's writes.
 */
class NamespaceLimitsModelTest {
  private static final int MIN_STEPS = 600;
  private static final int MAX_STEPS = 20_000;
  private static final List<String> OUTCOMES = List.of("200", "200 with a warning", "403", "429");
  private static final long MIB = 1 << 20;
  private static final long SHARE = 2 * MIB;
  private static final long RATE = 8 << 10;
  private static final long BURST = 8 * MIB;

  /** Metadata makes the real sizes differ from the model's by up to this. */
  private static final long TOLERANCE = 32 << 10;

  private static final Capacity CAPACITY = new Capacity(8 * SHARE, 1 << 30);
  private static final List<String> MODES = List.of("enforce", "enforce", "warn", "off", "");

  private record Write(long second, long bytes) {}

  private static final class Namespace {
    final String name;
    final Map<String, Integer> lengths = new HashMap<>();
    final List<List<Write>> writesByServer = List.of(new ArrayList<>(), new ArrayList<>());
    String mode = "";
    long quota;

    Namespace(String name) {
      this.name = name;
    }

    long used() {
      return lengths.values().stream().mapToLong(length -> length).sum();
    }
  }

  private final MemoryStorage storage = new MemoryStorage();
  private final List<LimitedWritePath> servers = new ArrayList<>();
  private final List<Namespace> namespaces = List.of(new Namespace("a"), new Namespace("ab"));
  private final Set<String> outcomes = new TreeSet<>();
  private Random random;
  private long second = 1;
  private String clusterMode = "enforce";

  @AfterEach
  void stop() {
    servers.forEach(LimitedWritePath::close);
    storage.close();
  }

  @Test
  void aWriteIsRefusedExactlyIfItsOwnNamespaceIsOverALimit() {
    long seed = Long.getLong("seed", 1);
    System.out.println("seed " + seed);
    random = new Random(seed);
    servers.addAll(List.of(start(), start()));
    servers.getFirst().setMode("kube-system", clusterMode);
    namespaces.forEach(each -> servers.getFirst().setMode(each.name, ""));
    // Some seeds need more steps to reach every outcome.
    for (int step = 0; step < (outcomes.containsAll(OUTCOMES) ? MIN_STEPS : MAX_STEPS); step++) {
      servers.forEach(LimitedWritePath::awaitCaches);
      Namespace namespace = namespaces.get(random.nextInt(2));
      int index = random.nextInt(2);
      assertThat(servers.get(index).usage(namespace.name).memoryBytes())
          .isBetween(namespace.used(), namespace.used() + TOLERANCE);
      step(namespace, index, "c" + random.nextInt(6));
    }
    assertThat(outcomes).containsExactlyElementsOf(OUTCOMES);
  }

  private LimitedWritePath start() {
    return new LimitedWritePath(storage, CAPACITY, () -> Instant.ofEpochSecond(second));
  }

  private void step(Namespace namespace, int index, String name) {
    LimitedWritePath server = servers.get(index);
    switch (random.nextInt(80)) {
      case 0 -> {
        servers.set(index, start()).close();
        namespaces.forEach(each -> each.writesByServer.get(index).clear());
      }
      case 1, 2 -> {
        namespace.mode = MODES.get(random.nextInt(MODES.size()));
        server.setMode(namespace.name, namespace.mode);
      }
      case 3 -> {
        clusterMode = MODES.get(random.nextInt(MODES.size()));
        server.setMode("kube-system", clusterMode);
      }
      case 4, 5 -> {
        namespace.quota = random.nextBoolean() ? 0 : random.nextInt(1, 5) * MIB;
        server.setQuota(
            namespace.name,
            namespace.quota == 0
                ? new JsonObject()
                : JsonObject.of("kontiki.io/object-memory", "" + namespace.quota));
      }
      case 6, 7, 8 -> second += random.nextInt(300);
      case 9, 10, 11, 12, 13, 14, 15, 16, 17, 18 -> {
        ResourceCall call = server.call(TENANT, "configmaps", namespace.name, name);
        assertThat(server.delete(call, DeleteOptions.DEFAULT).code())
            .isEqualTo(namespace.lengths.remove(name) == null ? 404 : 200);
      }
      default -> write(namespace, index, name, random.nextInt(100_000, 800_000));
    }
  }

  private void write(Namespace namespace, int index, String name, int length) {
    LimitedWritePath server = servers.get(index);
    String mode = namespace.mode.isEmpty() ? clusterMode : namespace.mode;
    long growth = length - namespace.lengths.getOrDefault(name, 0);
    long limit = namespace.quota == 0 ? SHARE : namespace.quota;
    long overSize = growth <= 0 ? -MIB : namespace.used() + growth - limit;
    List<Write> writes = namespace.writesByServer.get(index);
    long overRate = backlog(writes) + length - BURST / 8 * (growth < 0 ? 7 : 5);
    if (Math.abs(overSize) < TOLERANCE || Math.abs(overRate) < 4 * TOLERANCE || growth == 0) {
      return; // too close for the model to tell
    }
    Result result =
        server.put(
            server.call(TENANT, "configmaps", namespace.name, name),
            JsonObject.of("data", JsonObject.of("text", "x".repeat(length))));
    String outcome = result.code() + (result.warnings().isEmpty() ? "" : " with a warning");
    assertThat(outcome)
        .as("%s in mode '%s', over by %d and %d", result, mode, overSize, overRate)
        .isEqualTo(expected(mode, namespace.quota > 0, overSize > 0, overRate > 0));
    outcomes.add(outcome);
    if (result.code() == 200) {
      namespace.lengths.put(name, length);
      if (overRate < 0 && !mode.equals("off")) {
        writes.add(new Write(second, length));
      }
    }
  }

  private static String expected(
      String mode, boolean hasQuota, boolean isTooLarge, boolean isTooFast) {
    if (isTooLarge && (hasQuota || mode.equals("enforce"))) {
      return "403";
    }
    if (mode.equals("off") || !(isTooLarge || isTooFast)) {
      return "200";
    }
    return mode.equals("enforce") ? "429" : "200 with a warning";
  }

  /** Returns the most by which the writes since any moment exceed the rate. */
  private long backlog(List<Write> writes) {
    long most = 0;
    long bytes = 0;
    for (Write write : writes.reversed()) {
      bytes += write.bytes();
      most = Math.max(most, bytes - RATE * (second - write.second()));
    }
    return most;
  }
}
