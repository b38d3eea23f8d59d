/* agent_socket.h - a second way into holdfastd's control protocol, for agents that run very often.
 *
 * A connection through libqb costs both sides more than the whole action of a VIP.  On this SOCK_SEQPACKET
 * socket, root sends one request as one packet, and receives the reply as one packet
 * (doc/internals/control.md). */
#ifndef HF_PROTO_AGENT_SOCKET_H
#define HF_PROTO_AGENT_SOCKET_H

#define AGENT_SOCKET HF_RUNDIR "/agents.sock"

enum { AGENT_REQUEST_MAX = 4096 }; /* bytes */

#endif
