package kontiki.node.setup.maintenance.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.base.time.Deadline;
import kontiki.node.setup.host.system.Command;
import kontiki.node.setup.host.system.MemoryFile;
import kontiki.node.setup.host.system.MemoryHost;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * restic and its storage, in memory. {@link ResticContract} compares it with the real one. Equal
 * contents are stored once, so damage spreads to later snapshots.
 */
public final class FakeRestic implements MemoryHost.Program {
  /** The access key that may only add. */
  public static final String WORKER_KEY = "worker";

  private static final long BYTES_PER_MILLI = 100 << 10;

  /** A file of a snapshot; the text is null for a directory. */
  public record Item(String text, long size, Object version) {}

  /** The items are by their paths. */
  public record Snapshot(
      String id, List<String> tags, List<String> paths, SortedMap<String, Item> items) {}

  /** The damaged contents stay until no snapshot has them. */
  public record Repository(String password, Map<String, Snapshot> snapshots, Set<String> damaged) {
    public Snapshot find(String prefix) {
      return snapshots.get(prefix.substring(0, 8));
    }

    public boolean isIntact(Snapshot snapshot, String pathPrefix) {
      return snapshot != null
          && snapshot.items().entrySet().stream()
              .noneMatch(item ->
                  item.getKey().startsWith(pathPrefix) && damaged.contains(item.getValue().text()));
    }
  }

  private record Call(MemoryHost host, Command command, List<String> operands, Deadline deadline) {
    List<String> flags(String name) {
      String prefix = "--" + name + "=";
      List<String> values = new ArrayList<>();
      for (String word : command.words()) {
        if (word.startsWith(prefix)) {
          values.add(word.substring(prefix.length()));
        }
      }
      return values;
    }
  }

  private final SortedMap<String, Repository> repositories = new TreeMap<>();
  private final List<String> checks = new ArrayList<>();
  private boolean isFull;
  private int lastId = 0x10000000;

  public SortedMap<String, Repository> repositories() {
    return repositories;
  }

  /** Returns the checks so far, each as its share and its exit code. */
  public List<String> checks() {
    return checks;
  }

  public boolean isFull() {
    return isFull;
  }

  public void setFull(boolean full) {
    isFull = full;
  }

  @Override
  public Command.Result run(MemoryHost host, Command command) throws IOException {
    List<String> operands = new ArrayList<>(command.words());
    operands.removeIf(word -> word.startsWith("--"));
    String verb = operands.get(1);
    if (verb.equals("version")) {
      return success("restic 0.14.0 compiled with go1.19.8");
    }
    Call call =
        new Call(
            host,
            command,
            operands.subList(2, operands.size()),
            Deadline.after(host::nanoTime, command.timeout()));
    String location = call.flags("repo").getFirst();
    String password = command.context().input();
    Repository repository = repositories.get(location);
    if (verb.equals("init") && repository == null && !isFull) {
      repositories.put(location, new Repository(password, new LinkedHashMap<>(), new HashSet<>()));
      return success("");
    } else if (verb.equals("init")
        || repository == null
        || !repository.password().equals(password)) {
      return failure("wrong password, or no repository");
    }
    return switch (verb) {
      case "cat" -> success("{\"encrypt\":\"" + location.hashCode() + "\"}");
      case "unlock" -> success("");
      case "snapshots" -> list(repository);
      case "backup" -> backup(call, repository);
      case "dump" -> dump(call, repository);
      case "restore" -> restore(call, repository);
      case "forget" -> forget(call, repository);
      case "tag" -> removeTag(call, repository);
      case "check" -> check(call, repository);
      default -> throw new AssertionError(verb);
    };
  }

  private static Command.Result success(String output) {
    return new Command.Result(0, output, "");
  }

  private static Command.Result failure(String error) {
    return new Command.Result(1, "", "Fatal: " + error);
  }

  private static Command.Result list(Repository repository) {
    JsonArray list = new JsonArray();
    for (Snapshot each : repository.snapshots().values()) {
      list.add(JsonObject.of("id", each.id(), "tags", each.tags(), "paths", each.paths()));
    }
    return success(Json.writeText(list));
  }

  private Command.Result backup(Call call, Repository repository) throws IOException {
    Snapshot parent = call.flags("parent").stream().findFirst().map(repository::find).orElse(null);
    if (isFull || (parent == null && !call.flags("parent").isEmpty())) {
      return failure(isFull ? "no space left on device" : "invalid id");
    }
    Path directory = call.command().context().directory();
    String shortId = Integer.toHexString(++lastId);
    List<String> paths = call.operands().stream().map(entry -> directory + "/" + entry).toList();
    Snapshot snapshot = new Snapshot(shortId + "00", call.flags("tag"), paths, new TreeMap<>());
    StringBuilder errors = new StringBuilder();
    for (String entry : call.operands()) {
      read(
          call,
          call.host().directory(directory),
          entry,
          entry,
          new Reading(snapshot, parent, errors));
    }
    repository.snapshots().put(shortId, snapshot);
    call.host().enter("restic exits");
    long bytes = snapshot.items().values().stream().mapToLong(Item::size).sum();
    String summary =
        "{\"snapshot_id\":\"" + shortId + "\",\"total_bytes_processed\":" + bytes + "}";
    return new Command.Result(errors.isEmpty() ? 0 : 3, summary, errors.toString());
  }

  private record Reading(Snapshot snapshot, Snapshot parent, StringBuilder errors) {
    void fail(String path, int errno) {
      JsonObject error = JsonObject.of("Err", (long) errno);
      errors.append(
          Json.writeText(JsonObject.of("message_type", "error", "error", error, "item", path)));
      errors.append('\n');
    }
  }

  private static void read(
      Call call, MemoryFile directory, String name, String path, Reading reading)
      throws IOException {
    call.host().enter("restic reads");
    MemoryFile file = directory.child(name);
    Item earlier = reading.parent() == null ? null : reading.parent().items().get(path);
    if (file == null) {
      reading.fail(path, 2);
    } else if (file.isDirectory()) {
      reading.snapshot().items().put(path, new Item(null, 0, file.version()));
      for (String child : file.names()) {
        read(call, file, child, path + "/" + child, reading);
      }
    } else if (earlier != null && earlier.version().equals(file.version())) {
      reading.snapshot().items().put(path, earlier);
    } else if (!file.isReadable()) {
      reading.fail(path, 5);
    } else {
      call.host().work(Duration.ofMillis(file.size() / BYTES_PER_MILLI), call.deadline());
      reading.snapshot().items().put(path, new Item(file.text(), file.size(), file.version()));
    }
  }

  private static Command.Result dump(Call call, Repository repository) {
    Snapshot snapshot = repository.find(call.operands().getFirst());
    String name = call.operands().getLast().substring(1);
    return repository.isIntact(snapshot, name)
        ? success(snapshot.items().get(name).text())
        : failure("ciphertext verification failed");
  }

  private static Command.Result restore(Call call, Repository repository) throws IOException {
    Snapshot snapshot = repository.find(call.operands().getFirst());
    if (snapshot == null) {
      return failure("invalid id");
    }
    MemoryHost host = call.host();
    List<String> included = call.flags("include");
    Path target =
        call.command()
            .context()
            .directory()
            .resolve(
                Path.of("/proc/self/cwd").relativize(Path.of(call.flags("target").getFirst())));
    boolean isDamaged = false;
    for (var entry : snapshot.items().entrySet()) {
      Item item = entry.getValue();
      if (included.isEmpty() || included.contains("/" + entry.getKey().split("/", 2)[0])) {
        host.enter("restic writes");
        Path path = target.resolve(entry.getKey());
        MemoryFile file =
            host.entry(
                host.directory(path.getParent()),
                path.getFileName().toString(),
                item.text() == null);
        if (repository.damaged().contains(item.text())) {
          isDamaged = true;
        } else if (item.text() != null) {
          host.overwrite(file, item.text().getBytes(StandardCharsets.UTF_8));
          file.setSize(item.size());
        }
      }
    }
    return isDamaged ? failure("ciphertext verification failed") : success("");
  }

  private Command.Result removeTag(Call call, Repository repository) throws IOException {
    Snapshot old = repository.find(call.operands().getFirst());
    if (old != null) {
      String shortId = Integer.toHexString(++lastId);
      List<String> tags = new ArrayList<>(old.tags());
      tags.removeAll(call.flags("remove"));
      repository
          .snapshots()
          .put(shortId, new Snapshot(shortId + "00", tags, old.paths(), old.items()));
      call.host().enter("restic forgets");
      repository.snapshots().remove(old.id().substring(0, 8));
    }
    return success("");
  }

  private static Command.Result forget(Call call, Repository repository) throws IOException {
    assertThat(call.command().context().variables().get("AWS_ACCESS_KEY_ID"))
        .as("the key that deletes")
        .isNotEqualTo(WORKER_KEY);
    for (String id : call.operands()) {
      repository.snapshots().remove(id.substring(0, 8));
      call.host().enter("restic forgets");
    }
    if (!repository.damaged().isEmpty()) {
      repository.damaged().retainAll(contents(repository));
    }
    return success("");
  }

  public static List<String> contents(Repository repository) {
    return repository.snapshots().values().stream()
        .flatMap(snapshot -> snapshot.items().values().stream())
        .map(Item::text)
        .filter(Objects::nonNull)
        .toList();
  }

  private Command.Result check(Call call, Repository repository) {
    int share =
        call.flags("read-data-subset").stream()
            .mapToInt(flag -> Integer.parseInt(flag.split("/", 2)[0]))
            .sum();
    boolean isDamaged =
        repository.damaged().stream()
            .anyMatch(
                text -> share == 0 || Math.floorMod(text.hashCode(), Restic.SHARES) + 1 == share);
    checks.add(share + (isDamaged ? " 1" : " 0"));
    return isDamaged ? failure("repository contains errors") : success("");
  }
}
