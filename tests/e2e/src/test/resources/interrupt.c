// Interrupts a JVM at one of the calls by which it changes the host. Load it with LD_PRELOAD.
//
//   INTERRUPT_LOG  the file that gets a line for each call
//   INTERRUPT_AT   the number of the call to interrupt, from 1; 0 for none
//   INTERRUPT_BY   KILL for SIGKILL, INT for SIGINT to the process group, as by Ctrl-C, or EIO to make the call fail
//
// The calls are those that write files, start or signal processes, or print progress, which comes between API requests.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

static int log_file = -1, calls, wanted;
static char method;

// The launcher is a script, which must pass the library on. The JVM's children must not get it.
__attribute__((constructor)) static void start(void) {
  if (strcmp(program_invocation_short_name, "java") != 0) return;
  unsetenv("LD_PRELOAD");
  wanted = atoi(getenv("INTERRUPT_AT"));
  method = getenv("INTERRUPT_BY")[0];
  log_file = syscall(SYS_openat, AT_FDCWD, getenv("INTERRUPT_LOG"), O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, 0644);
}

// Returns whether the call must fail. The JVM's own files do not count.
static int fails(const char *call, const char *subject) {
  if (log_file < 0 || strncmp(subject, "/tmp/", 5) == 0 || strncmp(subject, "/dev/", 5) == 0 || strncmp(subject, "/proc/self/", 11) == 0) return 0;
  int is_wanted = __sync_add_and_fetch(&calls, 1) == wanted;
  dprintf(log_file, "%s%s %s\n", is_wanted ? "* " : "", call, subject);
  if (!is_wanted) return 0;
  if (method == 'K') syscall(SYS_kill, getpid(), SIGKILL);
  if (method == 'I') syscall(SYS_kill, 0, SIGINT);
  errno = EIO;
  return method == 'E';
}

int rename(const char *from, const char *to) { return fails("rename", to) ? -1 : REAL(rename)(from, to); }
int symlink(const char *target, const char *path) { return fails("symlink", path) ? -1 : REAL(symlink)(target, path); }
int unlink(const char *path) { return fails("unlink", path) ? -1 : REAL(unlink)(path); }
int rmdir(const char *path) { return fails("rmdir", path) ? -1 : REAL(rmdir)(path); }
int chmod(const char *path, mode_t mode) { return fails("chmod", path) ? -1 : REAL(chmod)(path, mode); }
int lchown(const char *path, uid_t user, gid_t group) { return fails("lchown", path) ? -1 : REAL(lchown)(path, user, group); }

int mkdir(const char *path, mode_t mode) {
  return access(path, F_OK) != 0 && fails("mkdir", path) ? -1 : REAL(mkdir)(path, mode);
}

#define OPEN(name)                                                                              \
  int name(const char *path, int flags, ...) {                                                  \
    va_list rest;                                                                               \
    va_start(rest, flags);                                                                      \
    mode_t mode = flags & O_CREAT ? va_arg(rest, mode_t) : 0;                                   \
    va_end(rest);                                                                               \
    return flags & (O_WRONLY | O_RDWR) && fails("open", path) ? -1 : REAL(name)(path, flags, mode); \
  }
OPEN(open)
OPEN(open64)

int posix_spawn(pid_t *pid, const char *path, const posix_spawn_file_actions_t *actions, const posix_spawnattr_t *attributes,
                char *const arguments[], char *const variables[]) {
  return fails("spawn", "process") ? EIO : REAL(posix_spawn)(pid, path, actions, attributes, arguments, variables);
}

// The next two cannot fail on a real host, so they are made in any case.
int kill(pid_t pid, int signal) {
  if (signal != 0) fails("signal", "process");
  return syscall(SYS_kill, pid, signal);
}

ssize_t write(int file, const void *bytes, size_t count) {
  if (file == STDOUT_FILENO) fails("print", "line");
  return syscall(SYS_write, file, bytes, count);
}
