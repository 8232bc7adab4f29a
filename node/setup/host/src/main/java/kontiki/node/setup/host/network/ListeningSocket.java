package kontiki.node.setup.host.network;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.setup.host.processes.ProcessIdentity;

/**
 * A listening TCP socket, as listed in proc_net(5).
 *
 * @param address the local address in hexadecimal, in the kernel's byte order
 */
public record ListeningSocket(String address, int port, String inode) {

  private static final String STATE_LISTEN = "0A";
  private static final String LOOPBACK = "0100007F";

  /** Returns all listening sockets in this network namespace. */
  public static List<ListeningSocket> all() throws IOException {
    List<ListeningSocket> listeners = new ArrayList<>();
    for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
      if (!Files.exists(Path.of(table))) {
        continue;
      }
      for (String line : Files.readAllLines(Path.of(table)).stream().skip(1).toList()) {
        String[] fields = line.strip().split("\\s+");
        if (fields[3].equals(STATE_LISTEN)) {
          int colon = fields[1].indexOf(':');
          listeners.add(
              new ListeningSocket(
                  fields[1].substring(0, colon),
                  Integer.parseInt(fields[1].substring(colon + 1), 16),
                  fields[9]));
        }
      }
    }
    return listeners;
  }

  /** Returns whether this socket listens on 127.0.0.1 or on the wildcard address. */
  public boolean conflictsWithLoopback() {
    return address.equals(LOOPBACK)
        || address.chars().allMatch(digit -> digit == '0')
        || address.endsWith(LOOPBACK);
  }

  /** Returns the name and PID of the process that owns the socket, if they can be determined. */
  public String describeOwner() throws IOException {
    String socket = "socket:[" + inode + "]";
    for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
      Path files = Path.of("/proc", Long.toString(process.pid()), "fd");
      try (DirectoryStream<Path> links = Files.newDirectoryStream(files)) {
        for (Path link : links) {
          if (Files.readSymbolicLink(link).toString().equals(socket)) {
            String name = new ProcessIdentity(process.pid(), 0).name();
            return name + " (process " + process.pid() + ")";
          }
        }
      } catch (IOException gone) {
        // The process has exited or closed the file in the meantime.
      }
    }
    return "another program";
  }
}
