// Preloaded into a test's processes (LD_PRELOAD), to shift the clocks that they see. The file named
// by TM_TEST_CLOCK holds two 64-bit numbers of seconds, for the wall clock and for the uptime, and
// may change at any time. The same name with `.boot` replaces the boot's id. Monotonic time stays
// real, so timers work.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static const int64_t unshifted[2];
static const volatile int64_t *shift = unshifted;
static char boot_file[4096];
static int (*real_clock_gettime)(clockid_t, struct timespec *);

__attribute__((constructor)) static void map_shift(void) {
  const char *file = getenv("TM_TEST_CLOCK");
  if (file == NULL) return;
  int fd = syscall(SYS_openat, AT_FDCWD, file, O_RDONLY);
  void *mapped = mmap(NULL, sizeof unshifted, PROT_READ, MAP_SHARED, fd, 0);
  if (mapped == MAP_FAILED) abort();
  close(fd);
  shift = mapped;
  snprintf(boot_file, sizeof boot_file, "%s.boot", file);
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  if (real_clock_gettime == NULL) real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
  int result = real_clock_gettime(clock, now);
  if (result != 0) return result;
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) now->tv_sec += shift[0];
  if (clock == CLOCK_BOOTTIME) now->tv_sec += shift[1];
  return 0;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone) {
  struct timespec exact;
  clock_gettime(CLOCK_REALTIME, &exact);
  now->tv_sec = exact.tv_sec;
  now->tv_usec = exact.tv_nsec / 1000;
  return 0;
}

time_t time(time_t *copy) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (copy != NULL) *copy = now.tv_sec;
  return now.tv_sec;
}

// Node opens files by this name. Without /proc/uptime, it reads CLOCK_BOOTTIME.
int open64(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  mode_t mode = (flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(rest, mode_t) : 0;
  va_end(rest);
  if (shift != unshifted && strcmp(path, "/proc/uptime") == 0) {
    errno = ENOENT;
    return -1;
  }
  if (shift != unshifted && strcmp(path, "/proc/sys/kernel/random/boot_id") == 0) path = boot_file;
  return syscall(SYS_openat, AT_FDCWD, path, flags, mode);
}
