package kontiki.node.kubelet.image;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Generates the pause binary, which holds a pod's namespaces open: a static executable without a C
 * library, assembled here instruction by instruction.
 *
 * <p>It ignores SIGCHLD, so that the kernel reaps orphans in a shared PID namespace. It exits on
 * SIGTERM and SIGINT, which needs a handler because PID 1 gets no default action. It then waits for
 * signals forever.
 *
 * <p>The file is one loadable segment: headers, two {@code struct sigaction}, the handler and the
 * entry point.
 */
final class PauseBinary {
  /** The address at which the file is mapped, including its headers. */
  private static final long BASE = 0x400000;

  private static final int ELF_HEADER = 64;
  private static final int PROGRAM_HEADER = 56;
  private static final int SIGACTION = 32;

  private static final int HEADERS = ELF_HEADER + 2 * PROGRAM_HEADER;
  static final int BODY_ADDRESS = (int) BASE + HEADERS;

  private static final int IGNORE_ACTION = HEADERS;
  private static final int EXIT_ACTION = IGNORE_ACTION + SIGACTION;
  private static final int HANDLER = EXIT_ACTION + SIGACTION;
  private static final int ENTRY = HANDLER + 16;

  private static final int SIGINT = 2;
  private static final int SIGTERM = 15;
  private static final int SIGCHLD = 17;
  private static final long SIG_IGN = 1;

  /** The x86-64 kernel requires this, although the handler never returns through the restorer. */
  static final long SA_RESTORER = 0x04000000;

  private PauseBinary() {}

  /** Returns the ELF executable. */
  static byte[] elf(Architecture architecture) {
    CodeBuffer handler = new CodeBuffer(16);
    CodeBuffer entry = new CodeBuffer(256);
    switch (architecture) {
      case AMD64 -> amd64(handler, entry);
      case ARM64 -> arm64(handler, entry);
    }
    ByteBuffer file = headers(architecture, BASE + ENTRY, ENTRY + entry.size());
    file.putLong(SIG_IGN).putLong(0).putLong(0).putLong(0);
    long restorer = architecture == Architecture.AMD64 ? SA_RESTORER : 0;
    file.putLong(BASE + HANDLER).putLong(restorer).putLong(restorer == 0 ? 0 : BASE + HANDLER);
    file.putLong(0);
    file.put(HANDLER, handler.bytes()).put(ENTRY, entry.bytes());
    return file.array();
  }

  /** Returns an executable whose body is mapped at {@link #BODY_ADDRESS}. */
  static byte[] withHeaders(Architecture architecture, long entry, byte[] body) {
    return headers(architecture, entry, HEADERS + body.length).put(body).array();
  }

  private static ByteBuffer headers(Architecture architecture, long entry, int size) {
    ByteBuffer file = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    elfHeader(file, architecture == Architecture.AMD64 ? 62 : 183, entry);
    loadHeader(file, size);
    stackHeader(file);
    return file;
  }

  private static void elfHeader(ByteBuffer file, int machine, long entry) {
    file.put(new byte[] {0x7f, 'E', 'L', 'F', 2, 1, 1, 0}).putLong(0); // 64 bit, little endian
    file.putShort((short) 2).putShort((short) machine).putInt(1); // executable, version 1
    file.putLong(entry).putLong(ELF_HEADER).putLong(0); // entry, program headers, no sections
    file.putInt(0).putShort((short) ELF_HEADER).putShort((short) PROGRAM_HEADER);
    file.putShort((short) 2).putShort((short) 64).putShort((short) 0).putShort((short) 0);
  }

  private static void loadHeader(ByteBuffer file, int size) {
    file.putInt(1).putInt(5); // PT_LOAD, readable and executable
    file.putLong(0).putLong(BASE).putLong(BASE).putLong(size).putLong(size).putLong(0x10000);
  }

  private static void stackHeader(ByteBuffer file) {
    file.putInt(0x6474e551).putInt(6); // PT_GNU_STACK, not executable
    file.putLong(0).putLong(0).putLong(0).putLong(0).putLong(0).putLong(16);
  }

  private static void amd64(CodeBuffer handler, CodeBuffer entry) {
    handler
        .bytes(0x31, 0xff) // xor edi, edi
        .bytes(0xb8)
        .word(231) // mov eax, exit_group
        .bytes(0x0f, 0x05); // syscall
    for (int signal : new int[] {SIGCHLD, SIGINT, SIGTERM}) {
      entry
          .bytes(0xbf)
          .word(signal) // mov edi, signal
          .bytes(0xbe)
          .word(address(signal)) // mov esi, action
          .bytes(0x31, 0xd2) // xor edx, edx: oldact = NULL
          .bytes(0x41, 0xba)
          .word(8) // mov r10d, size of the signal mask
          .bytes(0xb8)
          .word(13) // mov eax, rt_sigaction
          .bytes(0x0f, 0x05); // syscall
    }
    entry
        .bytes(0xb8)
        .word(34) // again: mov eax, pause
        .bytes(0x0f, 0x05) // syscall
        .bytes(0xeb, 0xf7); // jmp again
  }

  private static void arm64(CodeBuffer handler, CodeBuffer entry) {
    handler
        .word(movz(0, 0)) // x0 = 0
        .word(movz(8, 94)) // x8 = exit_group
        .word(0xd4000001); // svc 0
    for (int signal : new int[] {SIGCHLD, SIGINT, SIGTERM}) {
      entry
          .word(movz(0, signal))
          .word(movz(1, address(signal) & 0xffff))
          .word(movk16(1, address(signal) >>> 16)) // x1 = action
          .word(movz(2, 0)) // oldact = NULL
          .word(movz(3, 8)) // size of the signal mask
          .word(movz(8, 134)) // rt_sigaction
          .word(0xd4000001); // svc 0
    }
    // arm64 has no pause(2), so loop on ppoll(0, 0, 0, 0).
    entry
        .word(movz(0, 0))
        .word(movz(1, 0))
        .word(movz(2, 0))
        .word(movz(3, 0))
        .word(movz(8, 73)) // ppoll
        .word(0xd4000001) // svc 0
        .word(0x14000000 | (-6 & 0x3ffffff)); // b again
  }

  private static int address(int signal) {
    return (int) (BASE + (signal == SIGCHLD ? IGNORE_ACTION : EXIT_ACTION));
  }

  static int movz(int register, int value) {
    return 0xd2800000 | value << 5 | register;
  }

  static int movk16(int register, int value) {
    return 0xf2a00000 | value << 5 | register;
  }

  /** A buffer of machine code. Words are four bytes, little endian. */
  private static final class CodeBuffer {
    private final ByteBuffer buffer;

    CodeBuffer(int limit) {
      buffer = ByteBuffer.allocate(limit).order(ByteOrder.LITTLE_ENDIAN);
    }

    CodeBuffer bytes(int... values) {
      for (int value : values) {
        buffer.put((byte) value);
      }
      return this;
    }

    CodeBuffer word(int value) {
      buffer.putInt(value);
      return this;
    }

    int size() {
      return buffer.position();
    }

    byte[] bytes() {
      byte[] written = new byte[size()];
      buffer.get(0, written);
      return written;
    }
  }
}
