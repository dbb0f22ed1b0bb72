package edge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"

	"meridian/edge/mediation"
	"meridian/internal/format/bounded"
	"meridian/internal/format/bounded/jsonkeys"
	"meridian/internal/format/cdr"
)

const (
	maxCDRRequest = 32 << 10 // without a file
	maxCDRUpload  = cdr.MaxUpload/3*4 + maxCDRRequest
	scanTicks     = 5 // between two scans of the watched folders
)

func (n *Node) newImporter() *mediation.Importer {
	return mediation.New(mediation.Config{Node: n.cfg.Node, Dir: cmp.Or(n.cfg.CDRDir, filepath.Join(n.cfg.Dir, "cdr")),
		StateFile: filepath.Join(n.cfg.Dir, "cdr.state"), Ring: n.cfg.DataRing, Log: n.store, Meta: n.meta,
		Ready: func(ctx context.Context) error { return cmp.Or(n.upToDate(ctx), n.partedFrom(), n.memoryFull()) }})
}

func (n *Node) scanFolders(ctx context.Context) {
	for ; ctx.Err() == nil; n.pause(ctx, scanTicks*n.cfg.TickEach) {
		n.importer.Scan(ctx)
	}
}

func (n *Node) getCDR(w http.ResponseWriter, _ *http.Request) { n.answer(w, n.importer.Status()) }

func (n *Node) getCDRErrors(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	limit, err := strconv.Atoi(cmp.Or(q.Get("limit"), "200"))
	if err != nil || limit < 1 || limit > mediation.MaxQueue {
		n.refuse(w, http.StatusBadRequest, httpError{"invalid", fmt.Sprintf("limit is %q", q.Get("limit")), fmt.Sprintf("use 1 to %d", mediation.MaxQueue)})
		return
	}
	rows := n.importer.Queue(cdr.Selection{ID: q.Get("id"), NAS: q.Get("nas"), Code: q.Get("code")})
	n.answer(w, cdr.BadRows{Items: rows[:min(len(rows), limit)], Total: len(rows)})
}

func (n *Node) postCDRFile(w http.ResponseWriter, r *http.Request) {
	var in cdr.Upload
	defer n.uploads.Limit(w, r, maxCDRUpload)()
	if !n.decodeCDR(w, r, maxCDRUpload, &in, `send {"nas", "name", "content"}, with at most 16 MiB of content in base64`) {
		return
	}
	caller, _ := callerOf(r)
	file, err := n.importer.Upload(r.Context(), in, caller.Login)
	n.audit(r, err, "nas", fmt.Sprintf("%.64s", in.NAS), "file", fmt.Sprintf("%.255s", in.Name), "charged", file.Charged, "errors", file.Errors)
	n.answerCDR(w, file, file.Charged, err)
}

func (n *Node) postCDRReplay(w http.ResponseWriter, r *http.Request) {
	var in cdr.Replay
	if !n.decodeCDR(w, r, maxCDRRequest, &in, `send {}, {"nas", "code"} or {"id", "values"}`) {
		return
	}
	out, err := n.importer.Replay(r.Context(), in)
	n.audit(r, err, "rows", in.Selection, "corrected", slices.Sorted(maps.Keys(in.Values)), "charged", out.Charged)
	n.answerCDR(w, out, out.Charged, err)
}

func (n *Node) postCDRDiscard(w http.ResponseWriter, r *http.Request) {
	var in cdr.Discard
	if !n.decodeCDR(w, r, maxCDRRequest, &in, `send {"id"}, or {"all": true} with an optional nas and code`) {
		return
	}
	count, err := n.importer.Discard(in)
	n.audit(r, err, "rows", in.Selection, "discarded", count)
	n.answerCDR(w, map[string]int{"discarded": count}, 0, err)
}

func (n *Node) decodeCDR(w http.ResponseWriter, r *http.Request, limit int64, in any, remedy string) bool {
	err := jsonkeys.Decode(http.MaxBytesReader(w, r.Body, limit), in)
	if errors.Is(err, bounded.ErrBusy) {
		n.refuse(w, http.StatusServiceUnavailable, httpError{"unavailable", err.Error(), "try again"})
	} else if err != nil {
		n.refuse(w, http.StatusBadRequest, httpError{"invalid", err.Error(), remedy})
	}
	return err == nil
}

func (n *Node) answerCDR(w http.ResponseWriter, out any, charged int, err error) {
	remedy := ""
	if charged > 0 {
		remedy = fmt.Sprintf("%d records were charged before this, and will not be charged again", charged)
	}
	switch {
	case err == nil:
		n.answer(w, out)
	case errors.Is(err, mediation.ErrUnavailable):
		n.refuse(w, http.StatusServiceUnavailable, httpError{"unavailable", err.Error(), "try again: each record is charged only once"})
	case errors.Is(err, mediation.ErrNotFound):
		n.refuse(w, http.StatusNotFound, httpError{"not_found", err.Error(), remedy})
	default:
		n.refuse(w, http.StatusBadRequest, httpError{"invalid", err.Error(), remedy})
	}
}
