/* scene.h - what the files that draw a random run share: random numbers, and the plot that is being drawn. */
#ifndef SIM_SCENE_H
#define SIM_SCENE_H

#include "tests/sim/run.h"

/* A plot that is being drawn. */
struct scene {
    struct plotter *plotter;
    struct plan *plan;
    int64_t at;
    int64_t victim, peer;    /* two nodes */
    int64_t third;           /* a machine that is neither */
    enum plan_load resource; /* one that the victim runs; LOAD_VIP: any */
};

static inline int64_t between(struct plotter *plotter, int64_t least, int64_t most)
{
    return least + (int64_t)sim_random(&plotter->random, (uint64_t)(most - least + 1));
}

static inline bool one_in(struct plotter *plotter, int64_t count)
{
    return between(plotter, 1, count) == 1;
}

/* Picks one of the set bits at random. */
static inline unsigned one_of(struct plotter *plotter, uint64_t bits)
{
    for (int64_t skip = between(plotter, 1, __builtin_popcountll(bits)); skip > 1; skip--)
        bits &= bits - 1;
    return (unsigned)__builtin_ctzll(bits);
}

/* A time that is of the order of a lease, of corosync's timeouts, or of the coordinator's. */
static inline int64_t a_while(struct scene *scene)
{
    const int64_t scales[] = {scene->plan->lease_ms / 2, 3 * scene->plan->lease_ms, 4 * scene->plan->token_ms,
                              25000};

    return between(scene->plotter, 1, scales[between(scene->plotter, 0, 3)]);
}

static inline void later(struct scene *scene, int64_t least, int64_t most)
{
    scene->at += between(scene->plotter, least, most);
}

/* Inserts a fault of a random size, and returns it.  Returns NULL if the plan has no room or time for it. */
struct fault *scene_add(struct scene *scene, enum fault_kind kind, int64_t on, int64_t lasts);

/* settings.c: draws the cluster's options, and further resources with their operations. */
void settings_draw(struct plotter *plotter, struct plan *plan);

/* takeover_plots.c: chooses the run's kinds of trouble, and draws one plot. */
void takeover_plots_begin(struct plotter *plotter, struct plan *plan);
void takeover_plots_draw(struct scene *scene, const struct cluster *cluster);

#endif
