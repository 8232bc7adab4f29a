package kontiki.kvstore.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

/** Tests the extension's lifecycle by running sample test classes. */
class KontikiStoreTest {
  /** The endpoints and files of the stores that the sample classes used. */
  private static final Queue<URI> ENDPOINTS = new ConcurrentLinkedQueue<>();

  private static final Queue<Path> FILES = new ConcurrentLinkedQueue<>();

  @AfterEach
  void nothingIsLeft() {
    assertThat(FILES).isNotEmpty().noneMatch(Files::exists);
    FILES.clear();
    ENDPOINTS.clear();
  }

  private static void note(KontikiStore store) {
    ENDPOINTS.add(store.endpoint());
    FILES.add(store.authority());
    assertThat(store.certificatePem()).startsWith("-----BEGIN CERTIFICATE-----");
    assertThat(store.keyPem()).startsWith("-----BEGIN PRIVATE KEY-----");
  }

  private static Events run(Class<?>... classes) {
    return EngineTestKit.engine("junit-jupiter")
        .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
        .configurationParameter(
            "junit.jupiter.execution.parallel.mode.classes.default", "concurrent")
        .configurationParameter("junit.jupiter.execution.parallel.config.strategy", "fixed")
        .configurationParameter("junit.jupiter.execution.parallel.config.fixed.parallelism", "2")
        .selectors(
            Stream.of(classes)
                .map(DiscoverySelectors::selectClass)
                .toArray(DiscoverySelector[]::new))
        .execute()
        .testEvents();
  }

  static class OneForAll {
    @RegisterExtension static final KontikiStore store = KontikiStore.create();

    @Test
    void first() {
      note(store);
    }

    @Nested
    class Inside {
      @Test
      void second() {
        note(store);
      }
    }
  }

  @Test
  void aStaticFieldIsOneStoreForTheClassAndThoseInIt() {
    run(OneForAll.class).assertStatistics(events -> events.succeeded(2));
    assertThat(ENDPOINTS).hasSize(2);
    assertThat(ENDPOINTS.stream().distinct()).hasSize(1);
  }

  static class OneForEach {
    @RegisterExtension final KontikiStore store = KontikiStore.create();

    @Test
    void first() throws Exception {
      note(store);
      try (Notes notes = new Notes(store)) {
        assertThat(notes.read("k")).isEmpty();
        notes.write("k", "first");
      }
    }

    @Test
    void second() throws Exception {
      first();
    }
  }

  @Test
  void anInstanceFieldIsAStoreForEachTest() {
    run(OneForEach.class).assertStatistics(events -> events.succeeded(2));
    assertThat(FILES.stream().distinct()).hasSize(2);
  }

  /** Both classes must reach this point at the same time, each with its own store. */
  private static final CyclicBarrier SIDE_BY_SIDE = new CyclicBarrier(2);

  static class Left {
    @RegisterExtension static final KontikiStore store = KontikiStore.create();

    @Test
    void runs() throws Exception {
      SIDE_BY_SIDE.await(1, TimeUnit.MINUTES);
      note(store);
    }
  }

  static class Right {
    @RegisterExtension static final KontikiStore store = KontikiStore.create();

    @Test
    void runs() throws Exception {
      SIDE_BY_SIDE.await(1, TimeUnit.MINUTES);
      note(store);
    }
  }

  @Test
  void classesRunSideBySide() {
    run(Left.class, Right.class).assertStatistics(events -> events.succeeded(2));
    assertThat(ENDPOINTS.stream().distinct()).hasSize(2);
  }

  static class Failing {
    @RegisterExtension final KontikiStore store = KontikiStore.create();

    @Test
    void fails() {
      note(store);
      throw new AssertionError("on purpose");
    }
  }

  @Test
  void aFailedTestLeavesNothing() {
    run(Failing.class).assertStatistics(events -> events.failed(1));
  }

  static class Emptied {
    @RegisterExtension static final KontikiStore store = KontikiStore.create().emptiedBeforeEach();

    @Test
    void first() throws Exception {
      note(store);
      try (Notes notes = new Notes(store)) {
        assertThat(notes.read("k")).isEmpty();
        notes.write("k", "first");
      }
    }

    @Test
    void second() throws Exception {
      first();
    }
  }

  @Test
  void aStoreIsEmptiedOnRequest() {
    run(Emptied.class).assertStatistics(events -> events.succeeded(2));
    assertThat(FILES.stream().distinct()).hasSize(1);
  }

  static class Locked {
    @RegisterExtension static final KontikiStore store = KontikiStore.create();

    @Test
    void isOpenAgain() throws Exception {
      note(store);
      try (Notes notes = new Notes(store)) {
        notes.write("k", "before");
        notes.lockOut();
        store.clear();
        assertThat(notes.users()).isEmpty();
        assertThat(notes.read("k")).isEmpty();
      }
    }
  }

  @Test
  void clearingTakesUsersToo() {
    run(Locked.class).assertStatistics(events -> events.succeeded(1));
  }

  static class Restarted {
    @RegisterExtension static final KontikiStore store = KontikiStore.create();

    @Test
    void clientsComeBack() throws Exception {
      note(store);
      try (Notes notes = new Notes(store)) {
        notes.write("k", "before");
        store.stop();
        assertThatThrownBy(() -> store.stop()).hasMessageContaining("call start() first");
        store.start();
        assertThat(notes.read("k")).containsExactly("before");
      }
    }
  }

  @Test
  void aRestartKeepsTheEndpointAndTheContent() {
    run(Restarted.class).assertStatistics(events -> events.succeeded(1));
  }

  @Test
  void outsideOfATestItSaysWhatIsMissing() {
    FILES.add(Path.of("never made"));
    assertThatThrownBy(() -> KontikiStore.create().endpoint())
        .hasMessageContaining("annotate its field with @RegisterExtension");
  }
}
