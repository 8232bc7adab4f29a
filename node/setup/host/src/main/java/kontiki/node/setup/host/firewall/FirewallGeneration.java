package kontiki.node.setup.host.firewall;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import kontiki.node.kubelet.files.SystemCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the number that the kernel increases with each change of the nftables rules, which include
 * those of iptables-nft. This is much cheaper than listing the rules. Stateless.
 */
public final class FirewallGeneration {
  private static final Logger LOG = LoggerFactory.getLogger(FirewallGeneration.class);

  private static final List<String> LEGACY_TABLES = List.of("ip_tables_names", "ip6_tables_names");

  // From linux/socket.h, linux/netlink.h and linux/netfilter/nf_tables.h.
  private static final int AF_NETLINK = 16;
  private static final int SOCK_RAW_NONBLOCK_CLOEXEC = 3 | 0x800 | 0x80000;
  private static final int NETLINK_NETFILTER = 12;
  private static final short NLM_F_REQUEST = 1;
  private static final short NFT_MSG_NEWGEN = 10 << 8 | 15;
  private static final short NFT_MSG_GETGEN = 10 << 8 | 16;
  private static final short NFTA_GEN_ID = 1;

  /** The size of nlmsghdr and nfgenmsg. Attributes follow, each with a length and a type. */
  private static final int HEADER_BYTES = 20;

  private static final int TYPE_OFFSET = 4;
  private static final int BUFFER_BYTES = 256;

  private FirewallGeneration() {}

  /** Returns empty if the kernel does not report it, or iptables-legacy has a filter table. */
  public static OptionalInt read() {
    try {
      return hasLegacyFilter() ? OptionalInt.empty() : request();
    } catch (IOException unsupported) {
      LOG.debug("cannot read the nftables generation: reason={}", unsupported.getMessage());
      return OptionalInt.empty();
    }
  }

  private static boolean hasLegacyFilter() throws IOException {
    for (String name : LEGACY_TABLES) {
      Path file = Path.of("/proc/thread-self/net", name);
      if (Files.exists(file) && Files.readString(file).contains("filter")) {
        return true;
      }
    }
    return false;
  }

  private static OptionalInt request() throws IOException {
    int socket = SystemCall.SOCKET.call(AF_NETLINK, SOCK_RAW_NONBLOCK_CLOEXEC, NETLINK_NETFILTER);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment memory = arena.allocate(BUFFER_BYTES);
      ByteBuffer message = memory.asByteBuffer().order(ByteOrder.nativeOrder());
      message.putInt(HEADER_BYTES).putShort(NFT_MSG_GETGEN).putShort(NLM_F_REQUEST);
      SystemCall.WRITE.call(socket, memory, HEADER_BYTES);
      // The kernel has queued its response when the write returns.
      SystemCall.READ.call(socket, memory, BUFFER_BYTES);
      return message.getShort(TYPE_OFFSET) == NFT_MSG_NEWGEN
              && message.getShort(HEADER_BYTES + Short.BYTES) == NFTA_GEN_ID
          ? OptionalInt.of(message.order(ByteOrder.BIG_ENDIAN).getInt(HEADER_BYTES + Integer.BYTES))
          : OptionalInt.empty();
    } finally {
      SystemCall.CLOSE.call(socket);
    }
  }
}
