// Prints what pgx sees. Usage: main URL
package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func show(rows pgx.Rows, err error) {
	fmt.Println(must(pgx.CollectRows(must(rows, err), pgx.RowToMap)))
}

func main() {
	ctx := context.Background()
	pool := must(pgxpool.New(ctx, os.Args[1]))
	defer pool.Close()
	show(pool.Query(ctx, "SELECT id, customer, total::text, ts, tags FROM sales ORDER BY id"))
	show(pool.Query(ctx, "SELECT oid, typname, typtype, typlen FROM pg_type WHERE oid = $1::text::regtype::oid", "int8"))

	tx := must(pool.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}))
	defer tx.Rollback(ctx)
	fmt.Println(must(tx.Conn().LoadType(ctx, "_int8")).OID)
	batch := &pgx.Batch{}
	batch.Queue("SELECT id FROM sales WHERE id = ANY($1) AND total > $2 ORDER BY 1", []int64{1, 3}, 10.3)
	batch.Queue("SELECT missing FROM sales")
	var refusal *pgconn.PgError
	errors.As(pool.SendBatch(ctx, batch).Close(), &refusal)
	fmt.Println(refusal.Code)
	show(tx.Query(ctx, batch.QueuedQueries[0].SQL, batch.QueuedQueries[0].Arguments...))
}
