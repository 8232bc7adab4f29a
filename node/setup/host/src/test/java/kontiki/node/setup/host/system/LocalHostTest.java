package kontiki.node.setup.host.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.base.time.Deadline;
import kontiki.base.time.TimedOutException;
import kontiki.node.kubelet.files.FileExtents;
import kontiki.node.kubelet.files.PathHandle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalHostTest extends HostContract {
  /** Makes each kind of change to the file "a". Sometimes "b" then becomes its reflink. */
  private static final String CHANGE_LARGE_FILE =
      """
      import ctypes, fcntl, mmap, os, random, sys
      random.seed(sys.argv[2])
      a, b = (os.open(sys.argv[1] + name, os.O_RDWR) for name in ('/a', '/b'))
      if random.random() < 0.5:
          os.ftruncate(a, random.randrange(15 << 20, 24 << 20))
      for _ in range(int(sys.argv[3])):
          size = os.fstat(a).st_size
          at, data = random.randrange(size), random.randbytes(random.choice([1, 4096, 9000]))
          kind = random.choice(['write'] * 6 + ['map', 'append', 'punch', 'zero'])
          if kind == 'map':
              with mmap.mmap(a, size) as pages:
                  pages[at] = data[0]
          elif kind in ('punch', 'zero'):
              mode = 3 if kind == 'punch' else 16
              assert ctypes.CDLL(None).fallocate(a, mode, ctypes.c_long(at), ctypes.c_long(30000)) == 0
          else:
              os.pwrite(a, data, size if kind == 'append' else at)
      if random.random() < 0.3:
          os.ftruncate(b, 0)
          fcntl.ioctl(b, 0x40049409, a)
      """;

  /** Prints all that a restore must bring back, in an order that does not depend on inodes. */
  private static final String DESCRIBE =
      """
      import hashlib, os, stat, sys
      os.chdir(sys.argv[1])
      first = {}
      paths = [b'.'] + sorted(os.path.join(d, n) for d, a, b in os.walk(b'.') for n in a + b)
      for path in paths:
          s = os.lstat(path)
          names = sorted(os.listxattr(path, follow_symlinks=False))
          print(path, oct(s.st_mode), s.st_uid, s.st_gid, s.st_mtime_ns, s.st_rdev, first.setdefault(s.st_ino, path),
                [(n, os.getxattr(path, n, follow_symlinks=False)) for n in names],
                os.readlink(path) if stat.S_ISLNK(s.st_mode) else
                hashlib.sha1(open(path, 'rb').read()).hexdigest() if stat.S_ISREG(s.st_mode) else '')
      """;

  /** Makes seeded changes of all kinds. */
  private static final String CHANGE =
      """
      import os, random, stat, struct, sys
      os.chdir(sys.argv[1])
      r = random.Random(int(sys.argv[2]))
      acl = struct.pack('<I' + 'HHi' * 5, 2, 1, 7, -1, 2, 5, 77, 4, 5, -1, 16, 5, -1, 32, 0, -1)
      for _ in range(150):
          tree = list(os.walk(b'.'))
          paths = sorted(os.path.join(d, n) for d, a, b in tree for n in a + b)
          files = [p for p in paths if stat.S_ISREG(os.lstat(p).st_mode)]
          directory = r.choice(sorted(d for d, a, b in tree))
          new = os.path.join(directory, r.choice([b'a', b'\\xff\\n', b'-rf *']) + b'%d' % r.getrandbits(40))
          file, action = r.choice(files or [new]), r.randrange(12) if files else 0
          if action <= 2:
              with open(new if action == 0 else file, 'wb' if action == 0 else 'r+b') as f:
                  f.seek(r.choice([0, 8191, 262143, 700000]))
                  f.write(r.choice([r.randbytes, bytes])(r.choice([0, 1, 8193, 300000])))
          elif action == 3: os.truncate(file, r.randrange(900000))
          elif action == 4: os.mkdir(new)
          elif action == 5: os.link(file, new)
          elif action == 6: os.symlink(r.choice([b'/missing', b'..', b'\\xfe']), new)
          elif action == 7: os.unlink(file)
          elif action == 8: os.mkfifo(new)
          elif action == 9:
              old = r.choice(paths)
              if not new.startswith(old + b'/'): os.rename(old, new)
          elif action == 10:
              os.chown(r.choice(paths), 4000000000, 77, follow_symlinks=False)
              os.chmod(file, r.choice([0o6755, 0o400]))
              os.utime(file, ns=(0, r.getrandbits(60)))
          else:
              os.setxattr(file, b'user.\\xfd', r.randbytes(9))
              os.setxattr(directory, 'system.posix_acl_default', acl)
      """;

  @Override
  TestHost create(Path temporary) {
    return new TestHost.Local(temporary);
  }

  private String python(String script, Object... arguments) throws IOException {
    List<String> words = new ArrayList<>(List.of("python3", "-c", script));
    Stream.of(arguments).map(Object::toString).forEach(words::add);
    return Command.of(words).runOn(host);
  }

  private void assertMirrorIsExact(Path directory, int seed) throws IOException {
    Path source = Files.createDirectory(directory.resolve("source"));
    python(CHANGE, source, seed);
    FileTrees.Mirror mirror =
        host.trees().mirror(List.of(source), Files.createDirectory(directory.resolve("work")));
    mirror.prepare(Deadline.NONE);
    python(CHANGE, source, seed + 1);

    mirror.complete(Deadline.NONE);

    assertThat(python(DESCRIBE, mirror.directory().resolve("source")))
        .hasSizeGreaterThan(1000)
        .isEqualTo(python(DESCRIBE, source));
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 20, 30})
  void aMirrorHasAllContentsAndAttributes(int seed) throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    assertMirrorIsExact(root, seed);
  }

  @Test
  void aMirrorOnXfsIsMadeOfReflinks() throws IOException {
    Path disk = Files.createDirectory(root.resolve("xfs"));
    String script =
        "truncate -s 400M \"$0.image\"; mkfs.xfs -q \"$0.image\"; mount \"$0.image\" \"$0\"";
    Command.Result mounted = host.run(Command.of(List.of("sh", "-ec", script, disk.toString())));
    assumeTrue(mounted.exitCode() == 0, "no disk can be mounted: " + mounted.errors());
    try {
      assertThat(host.trees().canClone(disk)).isTrue();
      assertMirrorIsExact(disk, 40);
      assertLargeFilesAreUpdated(disk);
    } finally {
      Command.of(List.of("umount", disk.toString())).runOn(host);
    }
  }

  private void assertLargeFilesAreUpdated(Path disk) throws IOException {
    Path source = Files.createDirectory(disk.resolve("large"));
    Files.writeString(source.resolve("a"), "x".repeat(20 << 20));
    Files.createFile(source.resolve("b"));
    Files.createLink(source.resolve("link"), source.resolve("a"));
    Deadline never = Deadline.NONE;
    for (int seed = 0; seed < 12; seed++) {
      Path work = Files.createDirectory(disk.resolve("work-of-large"));
      FileTrees.Mirror mirror = host.trees().mirror(List.of(source), work);
      changeLargeFile(source, seed + " before", 600);
      mirror.prepare(never);
      changeLargeFile(source, seed + " after", 1 + 20 * seed);
      mirror.complete(never);
      mirror.unshare(never);
      assertThat(Files.getLastModifiedTime(mirror.directory().resolve("large/a")))
          .isEqualTo(Files.getLastModifiedTime(source.resolve("a")));
      for (String name : List.of("a", "b", "link")) {
        assertThat(
                Files.mismatch(
                    source.resolve(name), mirror.directory().resolve("large").resolve(name)))
            .as("the first difference in %s, for the seed %d", name, seed)
            .isEqualTo(-1);
      }
      if (Files.size(source.resolve("a")) > ReflinkUpdater.MAX_RANGE_BYTES) {
        assertThat(firstAddress(mirror.directory().resolve("large/a")))
            .isNotEqualTo(firstAddress(source.resolve("a")));
      }
      host.delete(work);
    }
  }

  private static long firstAddress(Path file) throws IOException {
    try (PathHandle handle = PathHandle.openForReading(file)) {
      return new FileExtents(handle).next().address();
    }
  }

  private void changeLargeFile(Path directory, String seed, int changes) throws IOException {
    Command.of(
            List.of("python3", "-c", CHANGE_LARGE_FILE, directory.toString(), seed, "" + changes))
        .runOn(host);
  }

  @Test
  void theTimeoutCoversAProgramThatDoesNotReadItsInput() {
    var context = new Command.Context("x".repeat(1 << 20), Map.of(), "", null, false);
    Command command =
        new Command(
            List.of("tail", "-f", "/dev/null"), context, Duration.ofMillis(100), "tail", _ -> {});

    assertThatThrownBy(() -> host.run(command)).isInstanceOf(TimedOutException.class);
  }
}
