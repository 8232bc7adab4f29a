package kontiki.integration.controlplane;

import static kontiki.orchestrator.federation.api.FederationNames.AGENT;
import static kontiki.orchestrator.federation.api.ObjectFields.name;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.client.WatchEvent;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.api.ManifestId;

/**
 * Injects each fault in the middle of a rollout. Watches on the members check that only objects
 * that the user removed are deleted, and that no image goes back to an earlier release.
 */
final class FederationChaosRun implements AutoCloseable {
  private static final String SET = "chaos";

  private enum Fault {
    CUT_LINK,
    KILL_AGENTS,
    KILL_HUB_CONTROLLER,
    DELETE_WORKS,
    RESTORE_HUB,
    EMPTY_HUB
  }

  private final FederationFixture federation;
  private final FederationCluster hub;
  private final Random random;
  private final List<String> maps = new ArrayList<>();
  private final Set<String> removedByUser = ConcurrentHashMap.newKeySet();
  private final List<String> violations = new CopyOnWriteArrayList<>();
  private final AtomicInteger deletions = new AtomicInteger();
  private final List<Watch<JsonObject>> watches = new ArrayList<>();
  private int release;

  FederationChaosRun(FederationFixture federation, long seed) {
    System.out.println("Federation chaos seed: " + seed);
    this.federation = federation;
    this.hub = federation.hub;
    this.random = new Random(seed);
  }

  void run() throws IOException, InterruptedException {
    for (FederationCluster member : federation.members) {
      watch(member, ResourceDiscovery.CONFIG_MAPS);
      watch(member, ResourceDiscovery.DEPLOYMENTS);
    }
    nextRelease();
    apply("");
    List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
    Collections.shuffle(faults, random);
    for (Fault fault : faults) {
      round(fault, random.nextInt(federation.members.size()));
    }
    assertThat(deletions).as("deletions that the user asked for").hasPositiveValue();
    System.out.printf(
        "%d releases, %d requested deletions, %d violations%n",
        release, deletions.get(), violations.size());
  }

  private void round(Fault fault, int member) throws IOException, InterruptedException {
    System.out.println(fault + " while the rollout is in " + FederationFixture.MEMBERS.get(member));
    if (fault == Fault.RESTORE_HUB) {
      // The backup has an unfinished rollout, which the restored hub tries to continue.
      startRollout(member);
      hub.copyData("store", "backup");
      federation.nodes.get(member).paused = false;
      nextRelease();
      apply("");
    }
    startRollout(member);
    boolean lostData = inject(fault, FederationFixture.MEMBERS.get(member));
    federation.nodes.get(member).paused = false;
    federation.awaitHeartbeats();
    assertThat(violations).isEmpty();
    apply(lostData ? "--overwrite" : "");
    assertThat(violations).isEmpty();
    assertThat(federation.images(SET)).containsOnly("web:" + release);
    for (FederationCluster each : federation.members) {
      assertThat(
              CtlFetchedObject.list(
                  each.client.connection(), ResourceDiscovery.CONFIG_MAPS, SET, null))
          .extracting(CtlFetchedObject::name)
          .containsAll(maps);
    }
  }

  /** Returns whether the hub lost data. */
  private boolean inject(Fault fault, String member) throws IOException, InterruptedException {
    switch (fault) {
      case CUT_LINK -> {
        federation.cut(member);
        federation.awaitOutput("clusters", member + " +Unreachable");
        federation.links.reset();
        federation.links.heal();
      }
      case KILL_AGENTS -> {
        for (FederationCluster each : federation.members) {
          each.restart(AGENT);
        }
      }
      case KILL_HUB_CONTROLLER -> hub.restart("hub");
      case DELETE_WORKS ->
          hub.client
              .list(ApiKind.WORK, "", FederationNames.SET_LABEL + "=" + SET)
              .forEach(work -> hub.client.delete(ApiKind.WORK, work));
      case RESTORE_HUB -> hub.copyData("backup", "store");
      case EMPTY_HUB -> {
        hub.copyData("empty", "store");
        for (FederationCluster each : federation.members) {
          each.run(0, "join " + federation.token(each));
        }
      }
    }
    return Set.of(Fault.DELETE_WORKS, Fault.RESTORE_HUB, Fault.EMPTY_HUB).contains(fault);
  }

  private void startRollout(int member) throws IOException, InterruptedException {
    federation.nodes.get(member).paused = true;
    nextRelease();
    apply("--timeout=0s");
    FederationCluster.await(
        "release " + release, () -> federation.images(SET).get(member).equals("web:" + release));
  }

  /** Each release has a new image, removes one ConfigMap and adds two. */
  private void nextRelease() {
    if (release++ > 0) {
      removedByUser.add(maps.remove(random.nextInt(maps.size())));
    }
    maps.addAll(List.of("a" + release, "b" + release));
  }

  private void apply(String options) throws IOException {
    hub.run(
        0,
        "apply --prune "
            + options
            + " -f "
            + federation.manifests(SET, "clusterSelector: {}", "web:" + release, maps));
  }

  private void watch(FederationCluster member, ResourceDiscovery.Resource resource) {
    Watch<JsonObject> watch =
        member
            .client
            .connection()
            .watch(
                resource.path(SET) + "?watch=true&resourceVersion=0&timeoutSeconds=3600",
                CtlApiConnection.JSON);
    watches.add(watch);
    Thread.startVirtualThread(() -> {
      try (watch) {
        AtomicInteger lastRelease = new AtomicInteger();
        watch.forEach(event -> check(member.name, event, lastRelease));
        violations.add(member.name + " closed a watch");
      } catch (RuntimeException e) {
        violations.add("a watch on " + member.name + " failed: " + e);
      }
    });
  }

  private void check(String member, WatchEvent<JsonObject> event, AtomicInteger lastRelease) {
    JsonObject object = event.object();
    if (event.type() == WatchEvent.Type.DELETED) {
      deletions.incrementAndGet();
      if (!removedByUser.contains(name(object))) {
        violations.add(member + " deleted " + ManifestId.of(object));
      }
    } else if (object.stringOrEmpty("kind").equals("Deployment")) {
      int current = Integer.parseInt(FederationFixture.image(object).replace("web:", ""));
      if (lastRelease.getAndSet(current) > current) {
        violations.add(member + " went back to release " + current);
      }
    }
  }

  @Override
  public void close() {
    watches.forEach(Watch::close);
  }
}
