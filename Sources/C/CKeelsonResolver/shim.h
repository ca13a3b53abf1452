#pragma once
#include <arpa/nameser.h>
#include <netdb.h>
#include <netinet/in.h>
#include <resolv.h>
#include <string.h>

/// Queries the SRV records of a name, as configured in /etc/resolv.conf. Returns the length of the response, truncated
/// to the buffer, or a negated netdb.h error: -HOST_NOT_FOUND, -TRY_AGAIN, -NO_RECOVERY or -NO_DATA.
static inline int keelson_ask_services(const char *name, unsigned char *answer, int capacity) {
  struct __res_state state;
  memset(&state, 0, sizeof state);
  if (res_ninit(&state) != 0) return -NO_RECOVERY;
  int length = res_nsearch(&state, name, ns_c_in, ns_t_srv, answer, capacity);
  int problem = state.res_h_errno;
  res_nclose(&state);
  if (length >= 0) return length < capacity ? length : capacity;
  return problem > 0 ? -problem : -NO_RECOVERY;
}

/// Returns the number of records in the answer section of a DNS response, or a negative number if it is malformed.
static inline int keelson_answer_count(const unsigned char *answer, int length) {
  ns_msg message;
  if (ns_initparse(answer, length, &message) != 0) return -1;
  return ns_msg_count(message, ns_s_an);
}

/// Parses one record of the answer section. Returns 1 for an SRV record, 0 for another type, and a negative number if
/// it is malformed. `fields` receives the priority, weight and port, and `target` the NUL-terminated name.
static inline int keelson_service_at(
    const unsigned char *answer, int length, int place, unsigned short fields[3],
    char target[NS_MAXDNAME]) {
  ns_msg message;
  ns_rr record;
  if (ns_initparse(answer, length, &message) != 0) return -1;
  if (ns_parserr(&message, ns_s_an, place, &record) != 0) return -1;
  if (ns_rr_type(record) != ns_t_srv || ns_rr_class(record) != ns_c_in) return 0;
  if (ns_rr_rdlen(record) < 7) return -1;
  const unsigned char *data = ns_rr_rdata(record);
  for (int field = 0; field < 3; field++) fields[field] = ns_get16(data + 2 * field);
  if (ns_name_uncompress(ns_msg_base(message), ns_msg_end(message), data + 6, target, NS_MAXDNAME) < 0)
    return -1;
  return 1;
}
