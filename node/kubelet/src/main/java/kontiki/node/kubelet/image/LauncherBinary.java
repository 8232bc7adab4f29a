package kontiki.node.kubelet.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Generates the program that starts one container's command once a client has attached. Like the
 * pause binary, it is a static executable without a C library. It is a list of system calls.
 *
 * <p>It opens two FIFOs as standard output and standard error, which blocks until the kubelet reads
 * them. It then writes one byte to the second FIFO, and replaces itself with its arguments, so that
 * the command has its PID. It exits with 1 on SIGTERM, after the timeout and if a step fails.
 */
public final class LauncherBinary {
  private static final int SIGINT = 2;
  private static final int SIGALRM = 14;
  private static final int SIGTERM = 15;
  private static final int AT_FDCWD = -100;
  private static final int O_WRONLY = 1;

  /** The system calls, with their numbers on amd64 and arm64. */
  private enum Call {
    WRITE(1, 64),
    CLOSE(3, 57),
    SIGACTION(13, 134),
    SETITIMER(38, 103),
    EXECVE(59, 221),
    EXIT(231, 94),
    OPENAT(257, 56);

    final int amd64;
    final int arm64;

    Call(int amd64, int arm64) {
      this.amd64 = amd64;
      this.arm64 = arm64;
    }
  }

  /**
   * The inputs of the program.
   *
   * @param programs the paths to try in order, as a search of PATH does
   * @param command the arguments that the program will be started with, after its own name
   */
  public record Launch(
      String stdout,
      String stderr,
      Duration timeout,
      List<String> programs,
      List<String> command) {}

  private final boolean amd64;

  /** The file after its headers: the data, and then the instructions. */
  private final ByteArrayOutputStream body = new ByteArrayOutputStream();

  private LauncherBinary(Architecture architecture) {
    this.amd64 = architecture == Architecture.AMD64;
  }

  /** Returns the ELF executable. */
  public static byte[] elf(Architecture architecture, Launch launch) {
    LauncherBinary program = new LauncherBinary(architecture);
    int entry = program.assemble(launch);
    return PauseBinary.withHeaders(architecture, entry, program.body.toByteArray());
  }

  /** Returns the address of the entry point. */
  private int assemble(Launch launch) {
    int exit = address();
    call(Call.EXIT, 1);
    int action = longs(exit, amd64 ? PauseBinary.SA_RESTORER : 0, amd64 ? exit : 0, 0);
    int startTimer = longs(0, 0, launch.timeout().toSeconds(), 0);
    int stopTimer = longs(0, 0, 0, 0);
    int[] fifos = {text(launch.stdout()), text(launch.stderr())};
    int[] programs = launch.programs().stream().mapToInt(this::text).toArray();
    String note = "The command starts when its client attaches, and its output is not logged.\n";
    String failure =
        "cannot start \"%s\": it is not in the image's PATH, or is not executable\n"
            .formatted(launch.command().getFirst());
    int noteAddress = text(note);
    int failureAddress = text(failure);

    int entry = address();
    for (int signal : new int[] {SIGINT, SIGALRM, SIGTERM}) {
      call(Call.SIGACTION, signal, action, 0, 8);
    }
    call(Call.SETITIMER, 0, startTimer, 0);
    call(Call.WRITE, 2, noteAddress, note.length());
    for (int descriptor = 1; descriptor <= 2; descriptor++) {
      call(Call.CLOSE, descriptor);
      call(Call.OPENAT, AT_FDCWD, fifos[descriptor - 1], O_WRONLY, 0);
      jumpUnlessResultIs(descriptor, exit);
    }
    call(Call.SETITIMER, 0, stopTimer, 0);
    call(Call.WRITE, 2, stopTimer, 1);
    for (int program : programs) {
      // The stack has argc, this program's name, the command, a null pointer and the environment.
      setToStackAddress(1, 2);
      setToStackAddress(2, 3 + launch.command().size());
      call(Call.EXECVE, program);
    }
    call(Call.WRITE, 2, failureAddress, failure.getBytes(UTF_8).length);
    call(Call.EXIT, 1);
    return entry;
  }

  private int address() {
    return PauseBinary.BODY_ADDRESS + body.size();
  }

  private int longs(long... values) {
    ByteBuffer data = ByteBuffer.allocate(8 * values.length).order(ByteOrder.LITTLE_ENDIAN);
    LongStream.of(values).forEach(data::putLong);
    int address = address();
    body.writeBytes(data.array());
    return address;
  }

  /** Adds a C string, padded because arm64 aligns instructions to four bytes. */
  private int text(String value) {
    int address = address();
    body.writeBytes(value.getBytes(UTF_8));
    body.writeBytes(new byte[4 - body.size() % 4]);
    return address;
  }

  private void call(Call call, int... arguments) {
    for (int i = 0; i < arguments.length; i++) {
      set(i, arguments[i]);
    }
    if (amd64) {
      bytes(0xb8).word(call.amd64).bytes(0x0f, 0x05); // mov eax, number; syscall
    } else {
      word(PauseBinary.movz(8, call.arm64)).word(0xd4000001); // x8 = number; svc 0
    }
  }

  /** Sets the register of a system call's argument. */
  private void set(int argument, int value) {
    if (!amd64) {
      word(PauseBinary.movz(argument, value & 0xffff));
      word(PauseBinary.movk16(argument, value >>> 16));
    } else if (argument < 3) {
      bytes(0xb8 + amd64Register(argument)).word(value); // mov register, value
    } else {
      bytes(0x41, 0xba).word(value); // mov r10d, value
    }
  }

  /** Sets an argument to the address of one of the 8-byte words on the stack. */
  private void setToStackAddress(int argument, int index) {
    if (amd64) {
      // lea register, [rsp + offset]
      bytes(0x48, 0x8d, 0x84 | amd64Register(argument) << 3, 0x24).word(8 * index);
    } else {
      set(argument, 8 * index);
      word(0x8b2063e0 | argument << 16 | argument); // add register, sp, register
    }
  }

  /** Returns the number of rdi, rsi or rdx. */
  private static int amd64Register(int argument) {
    return List.of(7, 6, 2).get(argument);
  }

  private void jumpUnlessResultIs(int expected, int target) {
    if (amd64) {
      bytes(0x83, 0xf8, expected, 0x0f, 0x85); // cmp eax, expected; jne target
      word(target - (address() + 4));
    } else {
      word(0xf100001f | expected << 10).word(0x54000040); // cmp x0, expected; skip one if equal
      word(0x14000000 | ((target - address()) / 4 & 0x3ffffff)); // b target
    }
  }

  private LauncherBinary bytes(int... values) {
    IntStream.of(values).forEach(body::write);
    return this;
  }

  private LauncherBinary word(int value) {
    return bytes(value, value >> 8, value >> 16, value >> 24);
  }
}
