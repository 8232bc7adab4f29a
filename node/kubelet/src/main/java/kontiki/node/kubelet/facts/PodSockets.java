package kontiki.node.kubelet.facts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.process.CommandRunner;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.PodFacts;
import kontiki.orchestrator.objects.network.IpAddressParser;

/**
 * The sockets of a network namespace. They are read with ss, because {@code /proc/net} does not
 * show whether an IPv6 socket accepts IPv4 too.
 *
 * @param waiting the destinations of TCP connections whose first packet got no response
 * @param isTruncated whether there are more listeners
 */
record PodSockets(List<JsonObject> listeners, List<JsonObject> waiting, boolean isTruncated) {
  static final int MAX_LISTENERS = 100;
  private static final int MAX_WAITING = 8;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The protocol, state, two queues, local and remote address, and retransmissions. */
  private static final Pattern LINE =
      Pattern.compile(
          "(tcp|udp) +(\\S+) +(\\d{1,10}) +(\\d{1,10}) +(\\S+):(\\d{1,5}) +(\\S+):(\\d{1,5}|\\*)"
              + "(?: +timer:\\([^,]*,[^,]*,(\\d+)\\))?");

  /** Reads the sockets that a process sees. */
  static PodSockets read(long pid, IntPredicate isListedPort) throws IOException {
    String command =
        "nsenter --net=/proc/%d/ns/net ss -Hntuo state listening state syn-sent state closed";
    CommandRunner.Result result =
        CommandRunner.tryRun(new ProcessBuilder(command.formatted(pid).split(" ")), "", TIMEOUT);
    if (!result.isSuccess()) {
      throw new IOException("ss failed: " + result.lastLine());
    }
    return parse(result.output(), isListedPort);
  }

  static PodSockets parse(String output, IntPredicate isListedPort) {
    Set<JsonObject> listeners = new LinkedHashSet<>();
    Map<JsonObject, Long> waiting = new LinkedHashMap<>();
    boolean isTruncated = output.length() >= CommandRunner.OUTPUT_LIMIT_BYTES;
    for (Iterator<String> lines = output.lines().iterator(); lines.hasNext(); ) {
      Matcher line = LINE.matcher(lines.next());
      if (!line.lookingAt()) {
        continue;
      }
      boolean isTcp = line.group(1).equals("tcp");
      if (line.group(2).equals(isTcp ? "LISTEN" : "UNCONN")
          && isListedPort.test(Integer.parseInt(line.group(6)))) {
        JsonObject listener =
            socket(line.group(5), line.group(6)).put("protocol", isTcp ? "TCP" : "UDP");
        if (isTcp) {
          listener.put("queued", Long.valueOf(line.group(3)));
          listener.put("backlog", Long.valueOf(line.group(4)));
        }
        if (listeners.size() < MAX_LISTENERS) {
          listeners.add(listener);
        } else {
          isTruncated = true;
        }
      } else if (line.group(2).equals("SYN-SENT") && isRetransmitted(line)) {
        JsonObject remote = socket(line.group(7), line.group(8));
        if (waiting.size() < MAX_WAITING || waiting.containsKey(remote)) {
          waiting.merge(remote, 1L, Long::sum);
        }
      }
    }
    return new PodSockets(
        List.copyOf(listeners),
        waiting.entrySet().stream()
            .map(one -> one.getKey().deepCopy().put("count", one.getValue()))
            .toList(),
        isTruncated);
  }

  /** Every connection is in that state for a moment. A retransmission takes a second. */
  private static boolean isRetransmitted(Matcher line) {
    return line.group(9) != null && !line.group(9).equals("0") && !line.group(8).equals("*");
  }

  private static JsonObject socket(String address, String port) {
    String bare = address.replaceAll("%.*|[\\[\\]]", "");
    return JsonObject.of(
        "address",
        IpAddressParser.parse(bare).orElse(PodFacts.ANY_ADDRESS),
        "port",
        Long.valueOf(port));
  }

  /** Returns how many attempts to connect have failed or were repeated since the pod started. */
  static long failedAttempts(long pid) throws IOException {
    Path net = Path.of("/proc", Long.toString(pid), "net");
    return counter(Files.readAllLines(net.resolve("snmp")), "AttemptFails").orElse(0L)
        + counter(Files.readAllLines(net.resolve("netstat")), "TCPSynRetrans").orElse(0L);
  }

  /** Each line of names is followed by a line of their values. */
  private static Optional<Long> counter(List<String> lines, String name) {
    for (int i = 0; i + 1 < lines.size(); i += 2) {
      int column = List.of(lines.get(i).split(" ", -1)).indexOf(name);
      if (column > 0) {
        return Optional.of(Long.valueOf(lines.get(i + 1).split(" ", -1)[column]));
      }
    }
    return Optional.empty();
  }
}
