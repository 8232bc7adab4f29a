package kontiki.integration.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import kontiki.node.kubelet.volume.MoveDirectory;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.controllers.volumemove.MoveConditions;
import kontiki.orchestrator.controllers.volumemove.MoveReconciler;
import kontiki.orchestrator.objects.volume.MoveReport;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMove;
import tools.jackson.databind.JsonNode;

/**
 * One generated history of moves among three nodes. Before and after each request, rename and sync,
 * anything else may happen: a write, a step of another node or of a second controller, a request
 * that arrives late, or a fault. It runs on one thread, and depends only on its seed.
 */
final class MoveHistory {
  private static final int STEPS = 60;
  private static final int MAX_HEALING_STEPS = 200;
  private static final int MAX_DEPTH = 2;

  private final Random random;
  private final Set<PlantedFault> planted;
  private final MemoryApi api;
  private final Resource<PersistentVolume> volumes;
  private final ApiClient client = new ApiClient(new Network());
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final List<String> handles = new ArrayList<>();
  private final Map<String, List<PersistentVolume>> versions = new HashMap<>();
  private final List<ApiRequest> lateRequests = new ArrayList<>();
  private final SimulatedApplication application;
  private final List<MoveReconciler> controllers = new ArrayList<>();
  private final Set<VolumeMove.Phase> interrupted = EnumSet.noneOf(VolumeMove.Phase.class);

  /** Histories with few faults reach the later phases, and those with many have rare orders. */
  private final double faultRate;

  private Instant now = Instant.parse("2027-01-01T00:00:00Z");
  private boolean hasFaults;
  private int depth;
  private int completedMoves;

  MoveHistory(long seed, Path directory, Set<PlantedFault> planted) throws IOException {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.planted = planted;
    faultRate = 0.3 * Math.pow(random.nextDouble(), 2);
    api = new MemoryApi(this::now, random);
    volumes = new ApiClient(api).resource(PersistentVolume.class);
    for (int i = 0; i < 3; i++) {
      nodes.add(new SimulatedNode("n" + i, directory.resolve("n" + i), this));
      new ApiClient(api).resource(Node.class).create(MoveFixtures.node(i));
    }
    for (int i = random.nextInt(2); i < 2; i++) {
      createVolume("pvc-0000000" + i);
    }
    application = new SimulatedApplication(this, handles);
    controllers.addAll(List.of(newController(), newController()));
  }

  private void createVolume(String handle) throws IOException {
    PersistentVolume volume = MoveFixtures.boundVolume(handle);
    versions.put(
        handle,
        new ArrayList<>(List.of(volumes.create(NodeDisk.onNode(volume, MoveFixtures.node(0))))));
    handles.add(handle);
    Files.writeString(
        Files.createDirectory(nodes.getFirst().disks.resolve(handle)).resolve(SimulatedNode.FILE),
        "0");
  }

  private MoveReconciler newController() {
    var cache =
        new MoveConditions.Cache(
            _ -> application.pods(),
            () -> handles.stream().map(this::recentVersionOf).toList(),
            _ -> Optional.empty());
    Events events =
        new Events() {
          @Override
          public void normal(HasMetadata object, String reason, String message) {
            completedMoves++;
          }

          @Override
          public void warning(HasMetadata object, String reason, String message) {
            assertThat(message).contains("has not moved");
          }
        };
    return new MoveReconciler(client, cache, events, this::now);
  }

  /** Runs with faults and then without. Throws AssertionError if a promise is broken. */
  void run() throws IOException {
    hasFaults = true;
    for (int step = 0; step < STEPS; step++) {
      step();
    }
    hasFaults = false;
    for (int step = 0; !isSettled(); step++) {
      assertThat(step).as(this::describeUnsettled).isLessThan(MAX_HEALING_STEPS);
      now = now.plusSeconds(1);
      application.step();
      handles.forEach(handle -> reconcile(0, handle));
      for (SimulatedNode node : nodes) {
        node.isFull = false;
        node.boot();
        node.runTask();
        sweep(node);
      }
      checkPromises();
    }
  }

  int completedMoves() {
    return completedMoves;
  }

  /** Returns the phases in which a process or a host has died. */
  Set<VolumeMove.Phase> interruptedPhases() {
    return interrupted;
  }

  private String describeUnsettled() {
    return "steps until all is well again, with the PVs %s, the pod %s and the directories %s"
        .formatted(
            handles.stream().map(each -> latest(each).getMetadata().getAnnotations()).toList(),
            application.pods().getFirst().getSpec().getNodeName(),
            nodes.stream().map(node -> Arrays.toString(node.disks.toFile().list())).toList());
  }

  private boolean isSettled() throws IOException {
    for (SimulatedNode node : nodes) {
      if (!MoveDirectory.list(node.disks).isEmpty()) {
        return false;
      }
    }
    return application.isRunning() && handles.stream().allMatch(each -> moveOf(each).isEmpty());
  }

  private void step() throws IOException {
    SimulatedNode node = pick(nodes);
    if (chance(faultRate)) {
      injectFault(node);
    }
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> application.step();
      case 3, 4, 5, 6 ->
          reconcile(chance(0.8) ? 0 : 1, chance(0.9) ? handles.getFirst() : pick(handles));
      case 7, 8 -> {
        for (SimulatedNode each : nodes) {
          each.runTask();
        }
      }
      default -> sweep(node);
    }
    if (chance(0.5)) {
      node.boot();
      startMove();
    }
    now = now.plusMillis(random.nextInt(300));
    checkPromises();
  }

  private void injectFault(SimulatedNode node) throws IOException {
    int kind = random.nextInt(9);
    if (kind < 5) {
      moveOf(handles.getFirst()).ifPresent(move -> interrupted.add(move.phase()));
    }
    switch (kind) {
      case 0 -> node.crash();
      case 1, 2, 3 -> node.cutPower();
      case 4 -> controllers.set(random.nextInt(2), newController());
      case 5 -> node.isFull = chance(0.3);
      case 6 -> now = now.plusSeconds(random.nextInt(400));
      case 7 ->
          change(
              handles.getFirst(),
              moveOf(handles.getFirst()).flatMap(move -> move.cancelled("by a user")));
      default -> {
        if (!lateRequests.isEmpty()) {
          var _ = callNode(lateRequests.remove(random.nextInt(lateRequests.size())));
        }
      }
    }
  }

  private void startMove() {
    String from = NodeDisk.node(latest(handles.getFirst()));
    String to = pick(nodes).name;
    if (!to.equals(from) && VolumeMove.unfinished(latest(handles.getFirst())).isEmpty()) {
      change(handles.getFirst(), Optional.of(VolumeMove.start(from, to, handles, random)));
    }
  }

  private void change(String handle, Optional<VolumeMove> move) {
    move.ifPresent(next -> record(volumes.update(next.writeTo(latest(handle)))));
  }

  private void reconcile(int controller, String handle) {
    try {
      var _ = controllers.get(controller).reconcile(handle);
    } catch (ApiException failed) {
      assertThat(failed.code()).as("the error %s", failed).isIn(0, 409);
    }
  }

  private void sweep(SimulatedNode node) {
    try {
      var _ =
          node.call(agent -> {
            agent.sweep();
            return true;
          });
    } catch (IOException down) {
      assertThat(hasFaults).as("a node is down").isTrue();
    }
  }

  /** At most one node has a directory that pods can mount, and no committed write is lost. */
  private void checkPromises() throws IOException {
    for (String handle : handles) {
      List<Path> mountable = new ArrayList<>();
      nodes.stream()
          .map(node -> node.disks.resolve(handle))
          .filter(Files::exists)
          .forEach(mountable::add);
      assertThat(mountable).as("the directories that pods can mount").hasSizeLessThan(2);
      SimulatedNode owner = node(NodeDisk.node(latest(handle)));
      List<Path> candidates = new ArrayList<>(List.of(owner.disks.resolve(handle)));
      MoveDirectory.list(owner.disks).stream()
          .filter(each -> each.handle().equals(handle))
          .filter(each ->
              each.kind() == MoveDirectory.Kind.CLOSED
                  || each.kind() == MoveDirectory.Kind.COMPLETE)
          .forEach(each -> candidates.add(each.path()));
      List<String> contents = new ArrayList<>();
      for (Path directory : candidates) {
        if (Files.exists(directory)) {
          contents.add(Files.readString(directory.resolve(SimulatedNode.FILE)));
        }
      }
      assertThat(contents).as("the data on the PV's node").contains(application.committed());
    }
  }

  /** Runs other steps in the middle of one. */
  void interleave() {
    if (hasFaults && depth < MAX_DEPTH && chance(0.08)) {
      depth++;
      try {
        step();
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      } finally {
        depth--;
      }
    }
  }

  void mayLoseConnection() throws IOException {
    if (hasFaults && chance(faultRate / 2)) {
      throw new IOException("the connection is lost");
    }
  }

  /** Returns what an informer may have: one of the last versions. */
  PersistentVolume recentVersionOf(String handle) {
    List<PersistentVolume> all = versions.get(handle);
    boolean isStale = hasFaults && chance(0.3);
    return all.get(Math.max(0, all.size() - 1 - (isStale ? random.nextInt(5) : 0)));
  }

  private PersistentVolume latest(String handle) {
    return versions.get(handle).getLast();
  }

  private void record(PersistentVolume volume) {
    versions.get(volume.getMetadata().getName()).add(volume);
  }

  private Optional<VolumeMove> moveOf(String handle) {
    return VolumeMove.of(latest(handle));
  }

  Instant now() {
    return now;
  }

  ApiClient client() {
    return client;
  }

  SimulatedApplication application() {
    return application;
  }

  SimulatedNode node(String name) {
    return nodes.get(Integer.parseInt(name.substring(1)));
  }

  SimulatedNode nodeAt(String address) {
    return node(address.substring(0, address.indexOf(':')));
  }

  boolean has(PlantedFault fault) {
    return planted.contains(fault);
  }

  boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  private <T> T pick(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  /** Handles {@code /api/v1/nodes/NODE/proxy/disks/HANDLE/move}. Empty if the node has failed. */
  private Optional<MoveReport> callNode(ApiRequest request) {
    String[] path = request.path().split("/", -1);
    String source = Json.tree(request.body()).path(MoveReport.SOURCE).asString("");
    try {
      return Optional.of(node(path[4]).call(agent -> agent.sync(path[7], source)));
    } catch (IOException | ApiException failed) {
      return Optional.empty();
    }
  }

  /** Loses and delays requests and responses, and serves what the in-memory API server lacks. */
  private final class Network implements ApiTransport {
    @Override
    public Answer send(ApiRequest request) throws IOException {
      interleave();
      if (request.path().contains("/proxy/") && hasFaults && chance(0.1)) {
        lateRequests.add(request);
      }
      mayFail();
      Answer answer = execute(request);
      interleave();
      mayFail();
      return answer;
    }

    /** An IOException would make the client wait before it tries again. */
    private void mayFail() {
      if (hasFaults && chance(faultRate / 10)) {
        throw unreachable();
      }
    }

    private static ApiException unreachable() {
      return new ApiException(0, ApiException.UNREACHABLE, "the connection is lost");
    }

    private Answer execute(ApiRequest request) throws IOException {
      if (request.path().contains("/proxy/")) {
        return new MoveFixtures.Response(
            200, Json.write(callNode(request).orElseThrow(Network::unreachable)));
      } else if (request.path().endsWith("/eviction")) {
        JsonNode options = Json.tree(request.body()).path("deleteOptions");
        if (hasFaults && chance(faultRate / 4)) {
          throw new ApiException(429, "TooManyRequests", "a disruption budget forbids it");
        } else if (!options.has("dryRun")) {
          application.evict(options.path("preconditions").path("uid").asString());
        }
        return new MoveFixtures.Response(201, Json.write(Map.of()));
      }
      Answer answer = api.send(request);
      if (request.method().equals("PUT") && answer.status() == 200) {
        record(volumes.get(request.path().substring(request.path().lastIndexOf('/') + 1)));
      }
      return answer;
    }

    @Override
    public String server() {
      return "memory";
    }

    @Override
    public void close() {}
  }
}
