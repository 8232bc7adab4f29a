package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.server.EtcdMemberStartException;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * Identifies the Raft group that a member belongs to. The ID equals the cluster ID until {@code
 * --force-new-cluster} replaces it. Members ignore Raft messages from other groups, while clients
 * keep seeing the same cluster ID.
 *
 * @param former the IDs that the group had before, newest first; members that still use one of them
 *     are told that they were removed
 */
public record RaftGroupIds(long current, List<Long> former) {
  /** In the member directory. Holds one hexadecimal ID per line, the current one first. */
  private static final String FILE = "group";

  private static final int MAX_FORMER = 16;

  /** Returns the IDs stored in a member directory, or the cluster ID if there are none. */
  public static RaftGroupIds read(Path member, long clusterId) throws IOException {
    Path file = member.resolve(FILE);
    if (!Files.exists(file)) {
      return new RaftGroupIds(clusterId, List.of());
    }
    String text = Files.readString(file, StandardCharsets.ISO_8859_1);
    if (!text.matches("([0-9a-f]{16}\n)+")) {
      throw new EtcdMemberStartException(
          file + " is damaged: it must list Raft group IDs. Replace this member");
    }
    List<Long> ids = text.lines().map(line -> Long.parseUnsignedLong(line, 16)).toList();
    return new RaftGroupIds(ids.getFirst(), ids.subList(1, ids.size()));
  }

  public void write(Path member) throws IOException {
    String text =
        Stream.concat(Stream.of(current), former.stream())
            .map("%016x\n"::formatted)
            .collect(Collectors.joining());
    Files.createDirectories(member);
    DurableFiles.write(member.resolve(FILE), text.getBytes(StandardCharsets.US_ASCII));
  }

  /** Returns the IDs after the group has been replaced by a new one. */
  public RaftGroupIds replacedBy(long id) {
    return new RaftGroupIds(
        id, Stream.concat(Stream.of(current), former.stream()).limit(MAX_FORMER).toList());
  }

  /** Returns the directory in which Ratis keeps the log and the vote of a group. */
  public static Path storageDirectory(Path member, long id) {
    return member.resolve("raft").resolve(ratisId(id).getUuid().toString());
  }

  static RaftGroupId ratisId(long id) {
    return RaftGroupId.valueOf(new UUID(id, 0));
  }
}
