/* orders.h - the messages between holdfastd and holdfast-copy, on the latter's standard input.
 *
 * They are framed like the messages to lock servers (proto/lock/copy_frame.h). */
#ifndef HF_PROTO_COPY_ORDERS_H
#define HF_PROTO_COPY_ORDERS_H

enum copy_order {
    COPY_ORDER_KEYS = 1, /* text of seal_keys_parse() */
    COPY_ORDER_OPEN = 2, /* u32 serial, u32 term, u64 term of the local configuration */
    COPY_ORDER_PUT = 3,  /* u64 ticket, u8 whole, bytes */
    COPY_ORDER_CLOSE = 4,
    COPY_ORDER_PING = 5, /* it is only read */
};

enum copy_news {
    COPY_NEWS_OPENED = 1, /* u32 serial, u32 term, u32 copies; each u32 parts; each u8 whole, bytes */
    COPY_NEWS_KEPT = 2,   /* u64 ticket */
    COPY_NEWS_LOST = 3,   /* text */
    COPY_NEWS_NONE = 4,   /* text */
};

#endif
