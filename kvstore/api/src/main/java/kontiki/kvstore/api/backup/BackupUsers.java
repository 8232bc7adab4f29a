package kontiki.kvstore.api.backup;

import com.google.protobuf.Parser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import kontiki.kvstore.api.bolt.BoltReader;
import kontiki.kvstore.api.pb.BackupAuth;
import kontiki.kvstore.api.pb.Role;
import kontiki.kvstore.api.pb.User;

/** Reads users, with their password hashes, and roles from an etcd database. */
public final class BackupUsers {
  private BackupUsers() {}

  /** Reads them from a snapshot or from a copied database file. */
  public static BackupAuth read(Path database) throws IOException {
    try (FileChannel file = FileChannel.open(database, StandardOpenOption.READ)) {
      return read(new BoltReader(file));
    }
  }

  /** Reads them from an open database. The auth revision is 1 if the database has none. */
  public static BackupAuth read(BoltReader reader) throws IOException {
    BackupAuth.Builder auth = BackupAuth.newBuilder().setRevision(1);
    if (reader.buckets().contains("auth")) {
      reader.forEach(
          "auth",
          (name, value) -> {
            switch (new String(name, StandardCharsets.US_ASCII)) {
              case "authEnabled" -> auth.setEnabled(value.length == 1 && value[0] == 1);
              case "authRevision" ->
                  auth.setRevision(Math.max(1, ByteBuffer.wrap(value).getLong()));
              default -> {}
            }
          });
    }
    return auth.addAllUsers(all(reader, "authUsers", User.parser()))
        .addAllRoles(all(reader, "authRoles", Role.parser()))
        .build();
  }

  private static <T> List<T> all(BoltReader reader, String bucket, Parser<T> parser)
      throws IOException {
    List<T> found = new ArrayList<>();
    if (reader.buckets().contains(bucket)) {
      reader.forEach(bucket, (_, value) -> found.add(parser.parseFrom(value)));
    }
    return found;
  }
}
