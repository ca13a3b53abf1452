#define _GNU_SOURCE
#include "crash.h"

#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { prefix_bytes = 64, stack_bytes = 128 * 1024 };

static const char *file_path, *line_prefix;
static void (*_Atomic observer)(void);
static struct sigaction previous[NSIG];
static pthread_key_t stack_key;
static __thread keelson_crash_key current;
static __thread bool has_stack;

// Calls only async-signal-safe functions.
static void record_key(void) {
  char line[prefix_bytes + KEELSON_CRASH_KEY_BYTES + 1];
  size_t length = strlen(line_prefix);
  memcpy(line, line_prefix, length);
  for (size_t i = 0; i < current.count && i < KEELSON_CRASH_KEY_BYTES; i++) {
    line[length++] = current.bytes[i] == '\n' ? ' ' : (char)current.bytes[i];
  }
  line[length++] = '\n';

  int file = open(file_path, O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
  if (file < 0) return;
  (void)!write(file, line, length);
  close(file);
}

static void on_crash(int number, siginfo_t *info, void *context) {
  (void)context;
  // A signal from another process says nothing about the key.
  bool is_fault = info->si_code > 0;
  if (current.bytes && (is_fault || info->si_pid == getpid())) record_key();
  current.bytes = NULL;

  void (*notify)(void) = observer;
  if (notify) notify();

  // On return a fault repeats itself, so Swift's backtrace shows where it happened.
  sigaction(number, &previous[number], NULL);
  if (!is_fault || number == SIGTRAP) raise(number);
}

static void free_stack(void *stack) {
  sigaltstack(&(stack_t){.ss_flags = SS_DISABLE}, NULL);
  free(stack);
}

static void install_handler(void) {
  static atomic_flag is_installed = ATOMIC_FLAG_INIT;
  if (atomic_flag_test_and_set(&is_installed)) return;

  const int numbers[] = {SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV};
  struct sigaction action = {.sa_sigaction = on_crash, .sa_flags = SA_SIGINFO | SA_ONSTACK};
  for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
    sigaction(numbers[i], &action, &previous[numbers[i]]);
  }
}

void keelson_crash_install(const char *path, const char *prefix) {
  static atomic_flag is_installed = ATOMIC_FLAG_INIT;
  if (atomic_flag_test_and_set(&is_installed)) return;
  file_path = strdup(path);
  line_prefix = strndup(prefix, prefix_bytes);
  if (!file_path || !line_prefix || pthread_key_create(&stack_key, free_stack) != 0) abort();
  install_handler();
}

void keelson_crash_observe(void (*callback)(void)) {
  observer = callback;
  install_handler();
}

keelson_crash_key keelson_crash_exchange(keelson_crash_key key) {
  // After a stack overflow, the handler needs a stack of its own.
  if (!has_stack) {
    has_stack = true;
    stack_t stack = {.ss_sp = malloc(stack_bytes), .ss_size = stack_bytes};
    if (stack.ss_sp && pthread_setspecific(stack_key, stack.ss_sp) == 0) sigaltstack(&stack, NULL);
  }
  keelson_crash_key outer = current;
  current = key;
  return outer;
}
