/* environment.h - the environment variables of a fence agent. */
#ifndef FENCE_ENVIRONMENT_H
#define FENCE_ENVIRONMENT_H

#include "lib/arena.h"

/* Returns this process's environment, adapted for a fence agent. The result belongs to the arena. */
char **fence_environment(struct hf_arena *arena);

#endif
